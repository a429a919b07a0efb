package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.FirstVersionTable;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.rules.Dependents;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds the objects of a stack by their label. */
public record StackMembers(String stack, View view) {

    /** A stack name that disables the ownership check, for restoring a backup. */
    public static final String ANY_STACK = "";

    private static final TableIndex<Network> NETWORKS =
            byStack(network -> network.getSpec().getAnnotations());

    private static <T> TableIndex<T> byStack(Function<T, Annotations> annotations) {
        return TableIndex.of(object -> Names.stackOf(annotations.apply(object)).stream());
    }

    public List<Service> services() {
        return new Dependents(view).ofStack(stack).toList();
    }

    public List<Network> networks() {
        return view.networks().by(NETWORKS).get(stack).toList();
    }

    public List<Volume> volumes() {
        return new Dependents(view).volumesOfStack(stack).toList();
    }

    /** Returns the first versions of the stack's secrets or configs. */
    public <T extends Message> List<StoredContent> contents(ContentKind<T> kind) {
        TableIndex<T> index = new TableIndex<>(
                StackMembers.class,
                "",
                content -> Names.stackOf(kind.read().apply(content).annotations()).stream());
        return kind.table()
                .apply(view)
                .by(index)
                .get(stack)
                .map(kind.read())
                .filter(FirstVersionTable::isVisible)
                .toList();
    }

    boolean isWholeSwarm() {
        return stack.equals(ANY_STACK);
    }

    /** Returns whether the object belongs to the stack. All objects belong to {@link #ANY_STACK}. */
    public boolean includes(Annotations annotations) {
        return isWholeSwarm() || isMember(annotations);
    }

    private boolean isMember(Annotations annotations) {
        return stack.equals(annotations.getLabelsMap().get(Stacks.LABEL));
    }

    /** @throws SkepException {@code NOT_OF_STACK} if the object does not belong to this stack */
    void requireMember(String noun, Annotations annotations) {
        if (!includes(annotations)) {
            String owner = annotations.getLabelsOrDefault(Stacks.LABEL, "");
            throw SkepException.state(
                    "NOT_OF_STACK",
                    noun + " " + annotations.getName() + " exists and "
                            + (owner.isEmpty() ? "is not part of stack " + stack : "belongs to stack " + owner),
                    noun.equals("service") ? "choose another name" : "choose another name, or set external: true");
        }
    }
}
