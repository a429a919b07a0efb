package org.skep.control.server.stack;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.Annotations;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.store.View;

/** Finds the objects of a stack by their label. */
public record StackMembers(String stack, View view) {

    /** A stack name that disables the ownership check, for restoring a backup. */
    public static final String ANY_STACK = "";

    public List<Service> services() {
        return filterMembers(view.services().all(), service -> service.getSpec().getAnnotations());
    }

    public List<Network> networks() {
        return filterMembers(view.networks().all(), network -> network.getSpec().getAnnotations());
    }

    /** Returns the first versions of the stack's secrets or configs. */
    public <T extends Message> List<StoredContent> contents(ContentKind<T> kind) {
        return filterMembers(new ContentReader<>(kind, view).firstVersions().all(), StoredContent::annotations);
    }

    private <T> List<T> filterMembers(Collection<T> all, Function<T, Annotations> annotations) {
        return all.stream().filter(one -> isMember(annotations.apply(one))).toList();
    }

    /** Returns whether the object belongs to the stack. All objects belong to {@link #ANY_STACK}. */
    public boolean includes(Annotations annotations) {
        return stack.equals(ANY_STACK) || isMember(annotations);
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
