package org.skep.control;

import java.util.List;
import java.util.OptionalLong;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;

/**
 * Manages stacks: groups of objects that are changed together in one transaction. Every object of a stack has the
 * {@link #LABEL}.
 */
public interface Stacks {

    /** The label whose value is the stack name. */
    String LABEL = "com.docker.stack.namespace";

    /** The service label with the image as written in the Compose file, without the resolved digest. */
    String IMAGE_LABEL = "com.docker.stack.image";

    /** The label of a service that runs a one-off command. Such a service is not part of the stack's specification. */
    String ONE_OFF_LABEL = "com.docker.compose.oneoff";

    /**
     * Creates or updates the objects of a stack. An unchanged specification has no effect. Existing volumes are not
     * modified.
     *
     * @param prune true to remove the stack's objects that are not in the specification, except volumes and running
     *     one-off commands
     * @return the action taken for each object
     * @throws org.skep.api.SkepException the errors of creating these objects; {@code NOT_OF_STACK} if an object of the
     *     same name exists outside the stack; {@code TOO_LARGE} if the specification exceeds the message size limit
     */
    List<StackChange> deploy(String stack, StackSpec spec, boolean prune, Requester by);

    /** Dry run: returns the changes that {@link #deploy} would make. */
    List<StackChange> rehearse(String stack, StackSpec spec, boolean prune);

    /**
     * Rolls a stack back to an earlier revision, including its secret and config data, and removes the objects that are
     * not in that revision.
     *
     * @param revision the revision number; empty for the previous revision
     * @throws org.skep.api.SkepException {@code NO_SUCH_REVISION}
     */
    List<StackChange> rollback(String stack, OptionalLong revision, Requester by);

    /** Dry run: returns the changes that {@link #rollback} would make. */
    List<StackChange> rehearseRollback(String stack, OptionalLong revision);

    /** Returns the retained revisions of a stack, newest first. */
    List<StackRevision> history(String stack);

    /**
     * Removes all objects of a stack except the volumes. A network is removed after the last task on that network has
     * stopped.
     *
     * @return the removed objects; empty if the stack does not exist
     * @throws org.skep.api.SkepException {@code IN_USE} if one of the objects is in use outside the stack
     */
    List<StackChange> remove(String stack);
}
