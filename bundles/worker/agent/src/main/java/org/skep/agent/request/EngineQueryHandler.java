package org.skep.agent.request;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.http.client.EngineCall;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;

/** Sends the requests of {@code swarm migrate} to this node's engine. The leader can only choose from a fixed list. */
public record EngineQueryHandler(Supplier<EngineAddress> address) {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** Leaves room within gRPC's message size limit. */
    private static final int MAX_REPORT_BYTES = 3_500_000;

    EngineReport query(EngineQuery query) throws InterruptedException {
        try {
            return switch (query.getKind()) {
                case INFO -> send("GET", "/info");
                case CONTAINERS -> send("GET", "/containers/json");
                case ALL_CONTAINERS -> send("GET", "/containers/json?all=1");
                case NETWORKS -> send("GET", "/networks");
                case VOLUMES -> send("GET", "/volumes");
                case IMAGES -> send("GET", "/images/json");
                case LEAVE_SWARM -> send("POST", "/swarm/leave?force=true");
                case UNRECOGNIZED -> problem("this version of Skep does not support the request");
            };
        } catch (SkepException e) {
            return problem(e.getMessage());
        }
    }

    private EngineReport send(String method, String target) throws InterruptedException {
        EngineCall.Response response = new EngineCall(address.get(), TIMEOUT).send(method, target, new byte[0]);
        if (!response.isSuccess()) {
            return problem("the Docker Engine rejected " + method + " " + target + ": " + response.text());
        }
        ByteString json = ByteString.copyFrom(response.body());
        return json.size() > MAX_REPORT_BYTES
                ? problem("the Docker Engine's response to " + target + " is too large; prune unused objects")
                : EngineReport.newBuilder().setJson(json).build();
    }

    private static EngineReport problem(String text) {
        return EngineReport.newBuilder().setProblem(text).build();
    }
}
