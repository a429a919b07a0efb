package org.skep.agent;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.api.network.HostPath;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** A fake network driver that records its networks and their connected tasks. */
final class FakeNetworks implements NetworkDriver {

    final Set<String> connected = ConcurrentHashMap.newKeySet();

    /** Makes this an overlay driver. */
    volatile boolean spansSwarm;

    final Set<String> present = ConcurrentHashMap.newKeySet();

    /** Runs during {@code ensure}, and may block. */
    volatile Runnable onEnsure = () -> {};

    /** Runs during {@code release}, and may block. */
    volatile Runnable onRelease = () -> {};

    @Override
    public void validate(NetworkDescription network) {
        if (!network.options().isEmpty()) {
            throw SkepException.user("NETWORK_OPTION_UNKNOWN", "no options " + network.options(), "");
        }
    }

    @Override
    public String ensure(NetworkDescription network) {
        present.add(network.name());
        onEnsure.run();
        return "net-" + network.name();
    }

    @Override
    public boolean spansSwarm() {
        return spansSwarm;
    }

    @Override
    public List<String> nameServers(NetworkDescription network) {
        return spansSwarm ? List.of("10.0.0.241") : List.of();
    }

    @Override
    public void connected(NetworkDescription network, String taskId) {
        connected.add(taskId + "@" + network.name());
    }

    @Override
    public List<HostPath> check(NetworkDescription network) {
        if (!present.contains(network.name())) {
            throw SkepException.state("NETWORK_NOT_HERE", "network " + network.name() + " is not there", "");
        }
        return List.of(new HostPath("node2", true, 1450, Duration.ofNanos(7), false, "no names"));
    }

    @Override
    public void release(NetworkDescription network) {
        onRelease.run();
        present.remove(network.name());
    }
}
