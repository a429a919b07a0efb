package org.skep.dispatcher.liveness;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.protocol.probe.HostProbeRequest;
import org.skep.protocol.probe.HostProbeResponse;
import org.skep.protocol.probe.HostProbesGrpc;
import org.skep.rpc.Connections;
import org.skep.store.Consensus.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other managers to probe a host, because the fault may be on the leader's link to that host. */
public final class RemoteProbes {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteProbes.class);
    private static final long DEADLINE_SECONDS = 3;

    private final String localNodeId;
    private final Supplier<List<Member>> members;
    private final Supplier<Optional<Connections>> connections;

    public RemoteProbes(
            String localNodeId, Supplier<List<Member>> members, Supplier<Optional<Connections>> connections) {
        this.localNodeId = localNodeId;
        this.members = members;
        this.connections = connections;
    }

    /** Returns a result for each manager that was asked: whether it reached the host. A failed call yields false. */
    List<CompletableFuture<Boolean>> probe(String nodeId, Endpoint host) {
        return members.get().stream()
                .filter(Member::reachable)
                .map(Member::nodeId)
                .filter(manager -> !manager.equals(localNodeId) && !manager.equals(nodeId))
                .flatMap(manager -> channel(manager).stream())
                .map(channel -> call(channel, host))
                .toList();
    }

    private Optional<Channel> channel(String managerId) {
        try {
            return connections.get().map(present -> present.to(managerId));
        } catch (SkepException e) {
            LOG.debug("Cannot ask manager {} to probe a host: {}", managerId, e.line());
            return Optional.empty();
        }
    }

    private static CompletableFuture<Boolean> call(Channel channel, Endpoint host) {
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        HostProbeRequest request =
                HostProbeRequest.newBuilder().setAddress(host.toString()).build();
        HostProbesGrpc.newStub(channel)
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .probe(request, new ResultObserver(host, reached));
        return reached;
    }

    private record ResultObserver(Endpoint host, CompletableFuture<Boolean> reached)
            implements StreamObserver<HostProbeResponse> {

        @Override
        public void onNext(HostProbeResponse response) {
            reached.complete(response.getReached());
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("Another manager did not probe {}: {}", host, failure.getMessage());
            reached.complete(false);
        }

        @Override
        public void onCompleted() {
            reached.complete(false);
        }
    }
}
