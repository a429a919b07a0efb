package org.skep.migration;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.request.NodeRequestTask;
import org.skep.agent.request.VolumeDirectories;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.http.client.EngineCall;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.WorkerSession;

/** Sends the requests of {@code swarm migrate} to this node's engine. The leader can only choose from a fixed list. */
@Component
public final class EngineQueryHandler implements NodeRequestProvider {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** Leaves room within gRPC's message size limit. */
    private static final int MAX_REPORT_BYTES = 3_500_000;

    private final NodeConfig config;

    @Activate
    public EngineQueryHandler(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    public boolean start(
            ReachRequest request, WorkerSession session, VolumeDirectories volumes, ExecutorService blockingExecutor) {
        if (request.hasEngineQuery()) {
            NodeRequestTask task = new NodeRequestTask(() -> FromNode.newBuilder()
                    .setEngineReport(query(request.getEngineQuery()))
                    .build());
            task.start(blockingExecutor, session.converse(request.getId(), task));
        }
        return request.hasEngineQuery();
    }

    private EngineReport query(EngineQuery query) throws InterruptedException {
        try {
            return switch (query.getKind()) {
                case INFO ->
                    send("GET", "/info").toBuilder()
                            .addAllUserRules(UserRules.read(TIMEOUT))
                            .build();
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
        EngineCall.Response response =
                new EngineCall(EngineAddress.of(config), TIMEOUT).send(method, target, new byte[0]);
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
