package org.skep.shell.commands.swarm;

import java.util.function.Consumer;
import org.skep.command.support.ConflictRetry;
import org.skep.control.Control;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;

/** Updates the cluster spec. */
final class ClusterEdits {

    private ClusterEdits() {}

    static Cluster update(Control control, Consumer<ClusterSpec.Builder> edit) {
        return ConflictRetry.run(() -> {
            Cluster current = control.clusters().get();
            ClusterSpec.Builder spec = current.getSpec().toBuilder();
            edit.accept(spec);
            return control.clusters().update(current.getMeta().getVersion().getIndex(), spec.build());
        });
    }
}
