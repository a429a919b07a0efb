package org.skep.images.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.Swarm;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Node;
import org.skep.rpc.Connections;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Runs the image store of a manager, with the directory {@code images/} in the state directory. */
@Component(service = ManagerImages.class, immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ManagerImages {

    private final Store state;
    private final Loop loop;
    private final ManagerImageStore store;
    private final UploadSessions uploads;
    private final LastCopyFinder lastCopies;
    private StoreLoop replicatorLoop;

    @Activate
    public ManagerImages(
            @Reference NodeConfig config,
            @Reference SwarmMembership membership,
            @Reference Store state,
            @Reference Swarm swarm,
            @Reference Connections connections,
            @Reference Loops loops) {
        this.state = state;
        loop = loops.open("skep-images");
        uploads = new UploadSessions(loop::now);
        store = new ManagerImageStore(
                new ImageCatalog(swarm, () -> ImageUse.all(state.view())),
                new BlobDirectory(
                        config.stateDir().resolve("images"),
                        loop::now,
                        config.stateDir().toFile()::getUsableSpace),
                () -> otherManagers(state.view(), membership.nodeId(), connections));
        lastCopies = new LastCopyFinder(store, membership.nodeId());
    }

    /** The order is random, to spread the load. */
    private static List<ManagerPeer> otherManagers(View view, String ownNodeId, Connections connections) {
        List<ManagerPeer> managers = new ArrayList<>();
        for (Node node : view.nodes().all()) {
            String address = node.getManagerStatus().getAddr();
            if (!address.isEmpty() && !node.getId().equals(ownNodeId)) {
                managers.add(new GrpcManagerPeer(
                        node.getId(), connections.to(Endpoint.parse(address, Endpoint.MANAGER_PORT))));
            }
        }
        Collections.shuffle(managers);
        return managers;
    }

    @Activate
    public void start() {
        ImageReplicator replicator = new ImageReplicator(store, uploads);
        replicatorLoop = new StoreLoop(loop, state, EnumSet.of(Kind.PLUGIN_RESOURCE), replicator);
        store.blobs().onUse(() -> loop.execute(replicator::scheduleCleanup));
    }

    @Deactivate
    void close() {
        replicatorLoop.close();
        loop.close();
        store.blobs().close();
        uploads.close();
    }

    List<String> findLastCopies(String nodeId, Set<String> remaining) throws InterruptedException {
        return lastCopies.find(nodeId, remaining);
    }

    ManagerImageStore store() {
        return store;
    }

    PushHandler pushHandler() {
        return new PushHandler(store, uploads);
    }
}
