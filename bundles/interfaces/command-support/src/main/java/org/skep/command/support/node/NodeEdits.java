package org.skep.command.support.node;

import java.util.function.Consumer;
import org.skep.command.support.ConflictRetry;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;

/** Updates node specs. */
public final class NodeEdits {

    private NodeEdits() {}

    public static Node update(Control control, String reference, Consumer<NodeSpec.Builder> edit) {
        return update(control, reference, false, edit);
    }

    /** @param force see {@link org.skep.control.Nodes#LAST_COPY} */
    public static Node update(Control control, String reference, boolean force, Consumer<NodeSpec.Builder> edit) {
        return ConflictRetry.run(() -> {
            Node current = control.nodes().get(reference);
            NodeSpec.Builder spec = current.getSpec().toBuilder();
            edit.accept(spec);
            return control.nodes()
                    .update(current.getId(), current.getMeta().getVersion().getIndex(), spec.build(), force);
        });
    }
}
