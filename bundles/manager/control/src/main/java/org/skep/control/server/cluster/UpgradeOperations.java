package org.skep.control.server.cluster;

import com.google.protobuf.ByteString;
import java.io.InputStream;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.DynamicReference;
import org.skep.daemon.SkepVersions;
import org.skep.files.SwarmFiles;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Times;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rpc.Download;
import org.skep.rules.UpgradeOrder;
import org.skep.store.View;

/** Stores release archives and serves the Control API call that starts an upgrade or a rollback. */
@Component(service = {UpgradeOperations.class, ControlMethods.class})
public final class UpgradeOperations implements ControlMethods {

    private final ManagerStore store;
    private final Clock clock;
    private final DynamicReference<SwarmFiles> files = new DynamicReference<>(() -> {});
    private final DynamicReference<SkepVersions> versions = new DynamicReference<>(() -> {});

    @Activate
    public UpgradeOperations(@Reference ManagerStore store) {
        this(store, Clock.systemUTC());
    }

    UpgradeOperations(ManagerStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindFiles(SwarmFiles service) {
        files.bind(service);
    }

    void unbindFiles(SwarmFiles service) {
        files.unbind(service);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindVersions(SkepVersions service) {
        versions.bind(service);
    }

    void unbindVersions(SkepVersions service) {
        versions.unbind(service);
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(
                ControlGrpc.getBeginUpgradeMethod(),
                release -> release.getVersion().isEmpty() ? rollBack() : begin(release));
    }

    /**
     * Stores an uploaded archive, then unpacks and checks the archive on this manager before any other node downloads
     * the archive.
     */
    public Release storeArchive(InputStream archive, byte[] signature) {
        SwarmFiles artifacts = require(files);
        FileReference file = artifacts.keep(archive);
        try {
            SkepVersions localVersions = require(versions);
            String version = localVersions.unpack(
                    file.getDigest(), signature, new Download(file, request -> () -> artifacts.read(request))::writeTo);
            return Release.newBuilder()
                    .setVersion(version)
                    .setArchive(file)
                    .setSignature(ByteString.copyFrom(signature))
                    .setFeatureLevel(localVersions.featureLevel(version))
                    .build();
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Replicates an archive to a majority of the managers. */
    public void replicate(Release release) {
        try {
            require(files).share(release.getArchive());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static <T> T require(DynamicReference<T> reference) {
        return reference
                .get()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER, "this manager is still starting", "try again in a moment"));
    }

    private static SkepException interrupted() {
        Thread.currentThread().interrupt();
        return SkepException.state(
                ErrorCodes.INTERRUPTED, "interrupted while the archive was copied", "nothing has changed");
    }

    Upgrade begin(Release target) {
        return change((view, previousUpgrade) -> {
            checkNodeVersions(view, target);
            checkFeatureLevel(view, target);
            return Upgrade.newBuilder()
                    .setTo(target)
                    .setFrom(previousRelease(view, previousUpgrade, target.getVersion()));
        });
    }

    private static void checkNodeVersions(View view, Release target) {
        String version = target.getVersion();
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .toList();
        if (nodes.stream()
                .allMatch(node -> node.getDescription().getSkepVersion().equals(version))) {
            throw SkepException.state("UP_TO_DATE", "all nodes already run " + version, "");
        }
        for (Node node : nodes) {
            NodeDescription description = node.getDescription();
            if (PreviousRelease.isTooOld(description)
                    || description.getSkepVersion().isEmpty()
                    || description.getFeatureLevel() < target.getFeatureLevel() - 1) {
                throw SkepException.state(
                        "TOO_OLD",
                        "cannot upgrade to " + version + ": node " + Names.of(node)
                                + " does not run the previous release of Skep",
                        "upgrade through each version, or stop skepd on all hosts, install " + version
                                + ", and start skepd");
            }
        }
    }

    /**
     * Rejects a downgrade below the cluster's feature level or the previous release, because a manager that cannot read the stored format would
     * corrupt the state.
     */
    private static void checkFeatureLevel(View view, Release target) {
        int clusterLevel = view.cluster().map(Cluster::getFeatureLevel).orElse(0);
        if (target.getFeatureLevel() < clusterLevel || PreviousRelease.isTooOld(target.getVersion())) {
            throw SkepException.state(
                    "NO_WAY_BACK",
                    "cannot downgrade to " + target.getVersion() + ": the cluster state uses a newer format",
                    "install a newer version, or restore a backup");
        }
    }

    /**
     * Returns the release to roll back to. That is the release that this manager runs or, if this manager already runs
     * the target version, the other release of the previous upgrade.
     */
    private Release previousRelease(View view, Upgrade previousUpgrade, String targetVersion) {
        String runningVersion = view.nodes()
                .get(store.nodeId())
                .map(node -> node.getDescription().getSkepVersion())
                .orElse("");
        return runningVersion.equals(targetVersion)
                ? previousUpgrade.getFrom().getVersion().equals(targetVersion)
                        ? previousUpgrade.getTo()
                        : previousUpgrade.getFrom()
                : withReportedFeatureLevel(
                        view,
                        Stream.of(previousUpgrade.getTo(), previousUpgrade.getFrom())
                                .filter(release -> release.getVersion().equals(runningVersion))
                                .findFirst()
                                .orElseGet(() -> Release.newBuilder()
                                        .setVersion(runningVersion)
                                        .build()));
    }

    /** Sets the release's feature level to the lowest level that the managers running the release report. */
    private static Release withReportedFeatureLevel(View view, Release release) {
        int level = view.nodes().all().stream()
                .filter(node -> node.getRole() == NodeRole.NODE_ROLE_MANAGER)
                .map(Node::getDescription)
                .filter(node -> node.getSkepVersion().equals(release.getVersion()))
                .mapToInt(NodeDescription::getFeatureLevel)
                .min()
                .orElse(release.getFeatureLevel());
        return release.toBuilder().setFeatureLevel(level).build();
    }

    Upgrade rollBack() {
        return change((view, previousUpgrade) -> {
            if (previousUpgrade.getRollback()) {
                return repeatRollback(view, previousUpgrade);
            }
            Release target = previousUpgrade.getFrom();
            if (target.getVersion().isEmpty()) {
                throw SkepException.state("NO_VERSION_BEFORE", "there is no previous version to roll back to", "");
            }
            checkFeatureLevel(view, target);
            return Upgrade.newBuilder()
                    .setTo(target)
                    .setFrom(withReportedFeatureLevel(view, previousUpgrade.getTo()))
                    .setRollback(true);
        });
    }

    /**
     * Handles a rollback request that follows a rollback. A client that missed the first response may retry, and the
     * retry must not undo the rollback.
     */
    private static Upgrade.Builder repeatRollback(View view, Upgrade previousUpgrade) {
        String version = previousUpgrade.getTo().getVersion();
        if (UpgradeOrder.underWay(previousUpgrade)) {
            throw SkepException.state(
                    "ROLLBACK_UNDER_WAY",
                    "a rollback to " + version + " is already in progress",
                    "\"swarm upgrade\" shows its progress");
        }
        checkNodeVersions(view, previousUpgrade.getTo());
        checkFeatureLevel(view, previousUpgrade.getTo());
        return Upgrade.newBuilder()
                .setTo(previousUpgrade.getTo())
                .setFrom(previousUpgrade.getFrom())
                .setRollback(true);
    }

    /**
     * Returns the nodes that were instructed to restart and have not done so yet. The instruction cannot be revoked.
     */
    private static List<String> aboutToStop(View view, Upgrade upgrade) {
        return upgrade.getRestartingList().stream()
                .filter(id -> view.nodes()
                        .get(id)
                        .filter(node -> !node.getDescription()
                                .getSkepVersion()
                                .equals(upgrade.getTo().getVersion()))
                        .isPresent())
                .toList();
    }

    private interface UpgradeChange {
        Upgrade.Builder next(View view, Upgrade previousUpgrade);
    }

    private Upgrade change(UpgradeChange change) {
        return store.update(tx -> {
            Cluster cluster = ClusterOperations.cluster(tx);
            Upgrade previousUpgrade = cluster.getUpgrade();
            Upgrade next = change.next(tx, previousUpgrade)
                    .addAllStopping(previousUpgrade.getStoppingList())
                    .addAllStopping(aboutToStop(tx, previousUpgrade))
                    .setStartedAt(Times.timestamp(clock.instant()))
                    .build();
            tx.update(cluster.toBuilder().setUpgrade(next).build());
            return next;
        });
    }
}
