package org.skep.pki.authority;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.api.node.Roles;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.Cluster;
import org.skep.protocol.GetRootCACertificateRequest;
import org.skep.protocol.GetRootCACertificateResponse;
import org.skep.protocol.GetUnlockKeyRequest;
import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.rpc.RpcCaller;
import org.skep.store.Store;

/** The CA service that every manager provides: the root certificate and the unlock key. */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.MANAGER + ")")
public final class ManagerCa extends CAGrpc.CAImplBase {

    private final Store store;

    @Activate
    public ManagerCa(@Reference Store store) {
        this.store = store;
    }

    /** Returns the exact bytes that the join tokens' digest covers. During a rotation, this is the old root. */
    @Override
    public void getRootCACertificate(
            GetRootCACertificateRequest request, StreamObserver<GetRootCACertificateResponse> observer) {
        observer.onNext(GetRootCACertificateResponse.newBuilder()
                .setCertificate(
                        UnlockKeyResponses.cluster(store.view()).getRootCa().getCaCert())
                .build());
        observer.onCompleted();
    }

    @Override
    public void getUnlockKey(GetUnlockKeyRequest request, StreamObserver<GetUnlockKeyResponse> observer) {
        Cluster cluster = UnlockKeyResponses.cluster(store.view());
        NodeIdentity caller = RpcCaller.current().identity().orElse(null);
        if (caller == null
                || !caller.manager()
                || !caller.clusterId().equals(cluster.getId())
                || cluster.containsBlacklistedCertificates(caller.nodeId())) {
            throw SkepException.user("PERMISSION_DENIED", "only managers can request the unlock key", "");
        }
        observer.onNext(UnlockKeyResponses.toResponse(store.view()));
        observer.onCompleted();
    }
}
