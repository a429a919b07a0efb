package org.skep.backups.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Reports the anonymous volumes of this node's containers. A specification lacks those that an image declares. */
@Component
public final class AnonymousMounts implements NodeQueryHandler<AnonymousMounts.Request, AnonymousMounts.Report> {

    public static final NodeQuery<Request, Report> QUERY =
            new NodeQuery<>("anonymous-mounts", Request.class, Report.class);

    public record Request() {}

    public record Report(Map<String, List<String>> pathsByTaskId) {}

    private final NodeRuntime runtime;

    @Activate
    public AnonymousMounts(@Reference NodeRuntime runtime) {
        this.runtime = runtime;
    }

    @Override
    public NodeQuery<Request, Report> query() {
        return QUERY;
    }

    @Override
    public Report handle(Request request) throws InterruptedException {
        Optional<RuntimeVolumes> volumes = runtime.driver().volumes();
        return new Report(volumes.isPresent() ? volumes.get().anonymousMounts() : Map.of());
    }
}
