package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.ingress.drain.BusyTasks;
import org.skep.ingress.traffic.NodeTraffic;

/** Reports the tasks that this node's proxy still uses. */
@Component
public final class BusyTaskQuery implements NodeQueryHandler<BusyTasks, BusyTasks> {

    private final NodeConfig config;
    private final NodeTraffic traffic;

    @Activate
    public BusyTaskQuery(@Reference NodeConfig config, @Reference NodeTraffic traffic) {
        this.config = config;
        this.traffic = traffic;
    }

    @Override
    public NodeQuery<BusyTasks, BusyTasks> query() {
        return BusyTasks.QUERY;
    }

    @Override
    public BusyTasks handle(BusyTasks request) throws IOException {
        Set<String> busy = new HashSet<>();
        Optional<AdminSocket> running = findProxy();
        if (running.isPresent()) {
            busy.addAll(new TaskSessions(running.get()).busyTasks());
            busy.addAll(traffic.openRequests().tasksOfReplacedProcesses());
        }
        return new BusyTasks(request.ids().stream().filter(busy::contains).toList());
    }

    private Optional<AdminSocket> findProxy() throws IOException {
        if (!TmpfsLocations.isAvailable()) {
            return Optional.empty();
        }
        ProxyFiles files = ProxyFiles.of(config);
        return Files.exists(files.directory()) ? new Haproxy(files).findRunning() : Optional.empty();
    }
}
