package org.skep.rules.migration;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.Network;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Converts the state of any earlier version, so that no other code reads the formats of earlier versions. */
public final class StateMigration {
    /** The first feature level whose state needs no conversion. */
    private static final int LEVEL = 6;

    /** The first feature level whose state has the records of sources. */
    private static final int SOURCES_LEVEL = 5;

    /** The number of the fields in {@code former.proto}. */
    private static final int FORMER_FIELD = 10220;

    private StateMigration() {}

    public static boolean isDue(View view) {
        return isBelow(view, LEVEL);
    }

    private static boolean isBelow(View view, int level) {
        return view.cluster()
                .filter(cluster -> cluster.getFeatureLevel() < level)
                .isPresent();
    }

    /**
     * Adds what the state lacks, and keeps what managers of the previous version read. These managers can become the
     * leader again, so each new leader repeats this step until the feature level is raised.
     */
    public static void apply(Transaction tx) {
        if (isBelow(tx, SOURCES_LEVEL)) {
            List.copyOf(tx.networks().all()).forEach(network -> addIsolation(tx, network));
            List.copyOf(tx.volumes().all()).forEach(volume -> addPolicy(tx, volume));
            new SourceMigration(tx).run();
        }
        if (isDue(tx)) {
            List.copyOf(tx.services().all()).forEach(service -> removeDuplicatePrograms(tx, service));
            new StatusMigration(tx).run();
            new NestedPathMigration(tx).run();
        }
    }

    /** Like {@link #apply}, and then deletes the former fields. Call this before the transaction raises the level. */
    public static void complete(Transaction tx) {
        if (!isDue(tx)) {
            return;
        }
        apply(tx);
        Stream.of(tx.nodes().all(), tx.services().all(), tx.cluster().stream().toList())
                .<Message>flatMap(Collection::stream)
                .filter(object -> object.getUnknownFields().hasField(FORMER_FIELD))
                .toList()
                .forEach(object -> tx.update(object.toBuilder()
                        .setUnknownFields(object.getUnknownFields().toBuilder()
                                .clearField(FORMER_FIELD)
                                .build())
                        .build()));
        tx.volumes().all().stream()
                .filter(record ->
                        !record.getHostPath().getUnknownFields().asMap().isEmpty())
                .toList()
                .forEach(record -> tx.update(record.toBuilder()
                        .setHostPath(
                                record.getHostPath().toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()))
                        .build()));
    }

    /** Version 0.6.0 also stored the program of each version. Those entries would count toward the history's limit. */
    private static void removeDuplicatePrograms(Transaction tx, Service service) {
        List<String> stored = service.getCompletedProgramsList();
        List<String> kept = stored.stream()
                .filter(entry -> !ProgramHistory.hasVersion(stored, entry))
                .toList();
        if (kept.size() < stored.size()) {
            tx.update(service.toBuilder()
                    .clearCompletedPrograms()
                    .addAllCompletedPrograms(kept)
                    .build());
        }
    }

    /** Version 0.5.0 decided by the name of the driver. */
    private static void addIsolation(Transaction tx, Network network) {
        if (network.getIsolation() == Network.Isolation.ISOLATION_UNSPECIFIED) {
            tx.update(network.toBuilder()
                    .setIsolation(
                            network.getSpec().getDriverConfig().getName().matches("host|macvlan|ipvlan")
                                    ? Network.Isolation.HOST_ACCESS
                                    : Network.Isolation.ISOLATED)
                    .build());
        }
    }

    /** The data of a volume that was never searched can be on any node, so the search must wait for all nodes. */
    private static void addPolicy(Transaction tx, Volume volume) {
        if (VolumeLocations.isTracked(volume)
                && volume.getSpec().getRelocate() == RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED) {
            tx.update(volume.toBuilder()
                    .setRestored(volume.getRestored() || !volume.getSearched())
                    .setSpec(volume.getSpec().toBuilder().setRelocate(RelocatePolicy.WAIT))
                    .build());
        }
    }
}
