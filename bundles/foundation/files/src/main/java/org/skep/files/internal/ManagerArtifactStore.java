package org.skep.files.internal;

import com.google.protobuf.ByteString;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.files.SwarmFiles;
import org.skep.protocol.Node;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.Connections;
import org.skep.store.Kind;
import org.skep.store.ManagerContent;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Implements {@link SwarmFiles} with the directory {@code files/} in the state directory. */
@Component(
        service = {SwarmFiles.class, ManagerArtifactStore.class, ManagerContent.class},
        immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ManagerArtifactStore implements SwarmFiles, ManagerContent {

    private final Store store;
    private final ArtifactDirectory files;
    private final PeerManagers managers;
    private final Loop loop;
    private StoreLoop replicatorLoop;

    @Activate
    public ManagerArtifactStore(
            @Reference NodeConfig config,
            @Reference SwarmMembership membership,
            @Reference Store store,
            @Reference Connections connections,
            @Reference Loops loops) {
        this.store = store;
        loop = loops.open("skep-files");
        files = new ArtifactDirectory(config.stateDir().resolve("files"), loop::now);
        managers = new PeerManagers(membership.nodeId(), connections);
    }

    @Activate
    public void start() {
        replicatorLoop = new StoreLoop(
                loop, store, EnumSet.of(Kind.CLUSTER), new ArtifactReplicator(files, managers, store::view));
    }

    @Deactivate
    void close() {
        replicatorLoop.close();
        loop.close();
    }

    @Override
    public FileReference keep(InputStream content) {
        return files.put(content);
    }

    @Override
    public void share(FileReference file) throws InterruptedException {
        List<Node> others = managers.list(store.view());
        int majority = (others.size() + 1) / 2 + 1;
        int copies = 1;
        String lastError = "";
        for (Node other : others) {
            if (copies == majority) {
                break;
            }
            try {
                managers.replicateTo(other, file);
                copies++;
            } catch (SkepException e) {
                lastError = other.getDescription().getHostname() + ": " + e.line();
            }
        }
        if (copies < majority) {
            throw SkepException.state(
                    "TOO_FEW_COPIES",
                    "only " + copies + " of " + (others.size() + 1) + " managers have stored the file; " + lastError,
                    "nothing has changed: a majority of the managers must store the file");
        }
    }

    /** Downloads a file from the manager that is replicating the file to this manager. */
    void fetchFrom(FileReference file, String sourceNodeId) throws InterruptedException {
        View view = store.view();
        Node manager = managers.list(view).stream()
                .filter(node -> node.getId().equals(sourceNodeId))
                .findFirst()
                .orElseThrow(() -> SkepException.state(
                        "NOT_FOUND", "manager " + sourceNodeId + " is not yet in this manager's cluster state", ""));
        files.pin(file, managers.source(manager));
    }

    @Override
    public ByteString read(FileRequest request) {
        return files.read(request);
    }

    @Override
    public List<String> findLastCopies(String nodeId, Set<String> remaining) throws InterruptedException {
        List<String> lost = new ArrayList<>();
        for (Map.Entry<FileReference, String> file :
                ArtifactReplicator.referencedFiles(store.view()).entrySet()) {
            boolean remains = false;
            for (String manager : remaining) {
                remains = remains || has(manager, file.getKey(), false);
            }
            if (!remains && has(nodeId, file.getKey(), true)) {
                lost.add(file.getValue());
            }
        }
        return lost;
    }

    /** @param presentIfUnknown the result if the manager does not respond */
    private boolean has(String nodeId, FileReference file, boolean presentIfUnknown) throws InterruptedException {
        if (nodeId.equals(managers.selfNodeId())) {
            return files.has(file.getDigest());
        }
        try {
            for (Node manager : managers.list(store.view())) {
                if (manager.getId().equals(nodeId)) {
                    managers.requireFile(manager, file);
                    return true;
                }
            }
            return false;
        } catch (SkepException e) {
            return presentIfUnknown && !e.code().equals(ErrorCodes.FILE_MISSING);
        }
    }
}
