package org.skep.logs;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.skep.control.client.InMemoryManagers.ManagerNode;
import org.skep.protocol.session.LogBroker;

/** This bundle's components on in-memory managers. */
final class LogBundles {

    private final Map<ManagerNode, LogStreams> started = new HashMap<>();

    void start(ManagerNode manager, LogBroker broker) {
        LogOperations logs = new LogOperations(manager.local.store(), Duration.ZERO);
        logs.bindBroker(broker);
        LogStreams streams = new LogStreams(logs);
        started.put(manager, streams);
        manager.local.methods().bindProvider(streams);
    }

    /** Leaves the methods bound, like calls that arrive while the bundle stops. */
    void stop(ManagerNode manager) throws InterruptedException {
        started.get(manager).close();
    }

    void close() throws InterruptedException {
        for (LogStreams streams : started.values()) {
            streams.close();
        }
    }
}
