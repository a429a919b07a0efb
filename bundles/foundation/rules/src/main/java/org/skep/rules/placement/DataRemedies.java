package org.skep.rules.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.BindMounts;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRowOrBuilder;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.Source;

/** The remedies of the rows of the {@link DataTable}. */
final class DataRemedies {
    private DataRemedies() {}

    /**
     * Returns an empty text if every replacement finds the data.
     *
     * @param source empty if the name differs between the tasks of a slot
     */
    static String of(DataRowOrBuilder row, Optional<Source> source, boolean isGlobal, String overlapRemedy) {
        Optional<String> writers = Optional.of("to have one writer at a time, " + overlapRemedy)
                .filter(any -> row.getUpdate() == DataRow.Result.TWO_WRITERS);
        return Stream.concat(writers.stream(), ofPlacement(row, source, isGlobal).stream())
                .collect(Collectors.joining("; "));
    }

    /** Returns how to turn off the settings that run two tasks of a replica at once, or an empty text. */
    static String ofOverlap(ServiceSpec spec) {
        List<String> changes = new ArrayList<>();
        if (ServiceDefaults.startsFirst(spec.getUpdate(), spec)) {
            changes.add("the update order stop-first");
        }
        if (ServiceDefaults.startsFirst(spec.getRollback(), spec)) {
            changes.add("the rollback order stop-first");
        }
        if (CheckedUpdates.canaries(spec) > 0) {
            changes.add("--update-canary 0");
        }
        return changes.isEmpty() ? "" : "set " + String.join(" and ", changes);
    }

    private static Optional<String> ofPlacement(DataRowOrBuilder row, Optional<Source> found, boolean isGlobal) {
        if (isGlobal) {
            return Optional.of("a global service has one task on each node; for data that must outlast a node, use a"
                    + " replicated service");
        }
        if (row.getShared()) {
            return Optional.of("to let the task change its node, check its other mounts and its constraints")
                    .filter(any -> row.getFailure() == DataRow.Result.WAITS);
        }
        if (found.isEmpty()) {
            return Optional.of("to keep the data, use a name that does not depend on the node or the task");
        }
        Source source = found.get();
        if (source.kind() == MountKind.NO_DATA) {
            return Optional.of("only one node has the path; copy the path to other nodes, or use a config");
        }
        RecoveryAdvice advice = new RecoveryAdvice(source.volume());
        if (source.mayStartEmpty()) {
            return Optional.of("to keep the data, "
                    + (source.volume().getSpec().getRelocate() == RelocatePolicy.EMPTY
                            ? "run \"volume update " + ShellWords.quote(source.name()) + " --relocate "
                                    + (source.isPath() || VolumeLocations.isTracked(source.volume()) ? "copy" : "wait")
                                    + "\""
                            : "remove the label " + BindMounts.RELOCATE_LABEL));
        }
        if (row.getSeparate() && source.isRequired()) {
            return Optional.of(
                    "other services have their own data on other nodes; to share one copy, let the constraints"
                            + " permit one node, and run " + advice.useNode());
        }
        if (row.getSeparate()) {
            return Optional.of("to run all replicas with one copy, run " + advice.useNode());
        }
        String safest = VolumeLocations.isTracked(source.volume())
                ? "to recover from the loss of the node, schedule backups for \"volume restore\" or --relocate restore"
                : "Skep moves and backs up only named volumes of the driver local";
        String blocks = row.getDrain() == DataRow.Result.BLOCKS && !source.isPath()
                ? "\"node drain --dry-run\" shows what blocks a drain; "
                : "";
        return Optional.of(blocks + safest + "; " + advice.alwaysStartEmpty());
    }
}
