package org.skep.ingress.traffic;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Sends a part of this node's access log to a manager. */
@Component
public final class LogQuery implements NodeQueryHandler<LogQuery.Arguments, LogQuery.Page> {

    /** Keeps a response within its size limit. */
    public static final int MAX_TAIL = 1_000;

    static final NodeQuery<Arguments, Page> QUERY = new NodeQuery<>("log", Arguments.class, Page.class);

    private final AccessLog log;

    /** A position in a node's log. */
    public record Position(long file, long offset) {
        static final Position START = new Position(0, 0);
    }

    /** @param after empty for the last {@code tail} requests */
    public record Arguments(LogFilter filter, Optional<Position> after, int tail) {}

    /** @param more whether the log may already have lines after {@code end} */
    public record Page(List<Request> requests, Position end, boolean more) {}

    @Activate
    public LogQuery(@Reference NodeTraffic traffic) {
        this(traffic.log());
    }

    LogQuery(AccessLog log) {
        this.log = log;
    }

    @Override
    public NodeQuery<Arguments, Page> query() {
        return QUERY;
    }

    @Override
    public Page handle(Arguments arguments) throws IOException {
        return arguments.after().isPresent()
                ? log.after(arguments.filter(), arguments.after().get())
                : log.tail(arguments.filter(), Math.min(arguments.tail(), MAX_TAIL));
    }
}
