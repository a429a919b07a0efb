package org.skep.doctor;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig.LogLevel;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.daemon.LogLevelControl;

/** Sets this daemon's log level. */
@Component(service = {LogLevelHandler.class, NodeQueryHandler.class})
public final class LogLevelHandler implements NodeQueryHandler<LogLevelHandler.Change, LogLevelHandler.Change> {

    private static final NodeQuery<Change, Change> QUERY = new NodeQuery<>("log-level", Change.class, Change.class);

    public record Change(LogLevel level) {}

    private final LogLevelControl control;

    @Activate
    public LogLevelHandler(@Reference LogLevelControl control) {
        this.control = control;
    }

    @Override
    public NodeQuery<Change, Change> query() {
        return QUERY;
    }

    @Override
    public Change handle(Change request) {
        control.set(request.level());
        return request;
    }
}
