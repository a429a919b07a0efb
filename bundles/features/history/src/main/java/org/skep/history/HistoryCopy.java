package org.skep.history;

import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Sends this manager's series to another manager. */
@Component
public final class HistoryCopy implements NodeQueryHandler<HistoryCopy.Request, HistoryCopy.Response> {

    static final NodeQuery<Request, Response> QUERY = new NodeQuery<>("copy-1", Request.class, Response.class);
    static final int PAGE_BYTES = 500_000;

    private final LocalHistory history;

    /** The arguments of {@link SeriesStore#export}. */
    public record Request(Instant since, Optional<SeriesKey> after) {}

    /** A {@link SeriesStore.Page}, with its data in Base64. */
    public record Response(String data, Optional<SeriesKey> last) {}

    @Activate
    public HistoryCopy(@Reference LocalHistory history) {
        this.history = history;
    }

    @Override
    public NodeQuery<Request, Response> query() {
        return QUERY;
    }

    @Override
    public Response handle(Request request) throws IOException {
        SeriesStore.Page page = history.store().export(request.since(), request.after(), PAGE_BYTES);
        return new Response(Base64.getEncoder().encodeToString(page.data()), page.last());
    }
}
