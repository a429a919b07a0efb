package org.skep.volumes.command;

import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.Control;
import org.skep.protocol.volume.SnapshotSelection;
import picocli.CommandLine.Option;

/** Mixin for the flags that select a volume's repository, and the node that opens the repository. */
public final class RepositoryOptions {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the volume's target)")
    private String target = "";

    @Option(
            names = "--node",
            paramLabel = "NODE",
            completionCandidates = NodeNames.class,
            description = "Node that reads the repository (default: the node with the data, or the leader)")
    private String node = "";

    SnapshotSelection selection(Control control) {
        return SnapshotSelection.newBuilder()
                .setTarget(target)
                .setNode(node.isEmpty() ? "" : control.nodes().get(node).getId())
                .build();
    }
}
