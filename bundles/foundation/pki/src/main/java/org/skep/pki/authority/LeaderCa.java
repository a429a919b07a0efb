package org.skep.pki.authority;

import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.api.node.Roles;
import org.skep.pki.node.CaClient;
import org.skep.pki.node.LocalCa;
import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.IssueNodeCertificateResponse;
import org.skep.protocol.NodeCAGrpc;
import org.skep.protocol.NodeCertificateStatusRequest;
import org.skep.protocol.NodeCertificateStatusResponse;
import org.skep.rpc.RpcCaller;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** The CA on the leader: accepts and signs certificate requests, and rotates the root. */
@Component(service = {BindableService.class, LocalCa.class})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class LeaderCa extends NodeCAGrpc.NodeCAImplBase implements LocalCa {

    private final Store store;
    private final CsrRecorder recorder;
    private final Loop loop;
    private PendingCertificates pendingCertificates;
    private StoreLoop signerLoop;
    private StoreLoop rotationLoop;

    @Activate
    public LeaderCa(@Reference Store store, @Reference Loops loops) {
        this.store = store;
        loop = loops.open("skep-ca");
        recorder = new CsrRecorder(store, new JoinRateLimiter(loop::now));
    }

    @Activate
    public void start() {
        pendingCertificates = new PendingCertificates(store);
        signerLoop = new StoreLoop(loop, store, EnumSet.of(Kind.NODE), new CsrSigner(store));
        rotationLoop =
                new StoreLoop(loop, store, EnumSet.of(Kind.NODE, Kind.CLUSTER), new RootRotationReconciler(store));
    }

    @Override
    public void issueNodeCertificate(
            IssueNodeCertificateRequest request, StreamObserver<IssueNodeCertificateResponse> observer) {
        RpcCaller caller = RpcCaller.current();
        send(recorder.submit(caller.identity(), caller.address(), request), observer);
    }

    @Override
    public void nodeCertificateStatus(
            NodeCertificateStatusRequest request, StreamObserver<NodeCertificateStatusResponse> observer) {
        CompletableFuture<NodeCertificateStatusResponse> future =
                pendingCertificates.awaitCertificate(request.getNodeId());
        if (observer instanceof ServerCallStreamObserver<NodeCertificateStatusResponse> call) {
            call.setOnCancelHandler(() -> future.cancel(false));
        }
        send(future, observer);
    }

    private static <T> void send(CompletionStage<T> future, StreamObserver<T> observer) {
        future.whenComplete((response, failure) -> {
            if (failure == null) {
                observer.onNext(response);
                observer.onCompleted();
            } else if (!(failure instanceof CancellationException)) {
                observer.onError(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
    }

    @Override
    public CaClient forNode(NodeIdentity self) {
        return new InProcessClient(self);
    }

    private final class InProcessClient implements CaClient {

        private static final long TIMEOUT_SECONDS = 5;

        private final NodeIdentity self;

        InProcessClient(NodeIdentity self) {
            this.self = self;
        }

        @Override
        public IssueNodeCertificateResponse issue(IssueNodeCertificateRequest request) throws InterruptedException {
            return await(recorder.submit(Optional.of(self), "this node", request))
                    .orElseThrow(() -> SkepException.state(
                            ErrorCodes.NO_LEADER, "timed out waiting for the certificate request to be committed", ""));
        }

        @Override
        public NodeCertificateStatusResponse status(String nodeId) throws InterruptedException {
            CompletableFuture<NodeCertificateStatusResponse> future = pendingCertificates.awaitCertificate(nodeId);
            try {
                return await(future).orElseGet(NodeCertificateStatusResponse::getDefaultInstance);
            } finally {
                future.cancel(false);
            }
        }

        @Override
        public GetUnlockKeyResponse unlockKey() {
            return UnlockKeyResponses.toResponse(store.view());
        }

        private <T> Optional<T> await(CompletionStage<T> future) throws InterruptedException {
            try {
                return Optional.of(future.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof SkepException error) {
                    throw error;
                }
                throw new IllegalStateException(e.getCause());
            }
        }

        @Override
        public void close() {
            // There is no connection to close.
        }
    }

    @Deactivate
    void close() {
        signerLoop.close();
        rotationLoop.close();
        loop.close();
        pendingCertificates.close();
    }
}
