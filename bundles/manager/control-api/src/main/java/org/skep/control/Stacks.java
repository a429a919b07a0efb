package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.skep.api.runtime.ContainerLabels;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.DeployStackRequest;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.StackRevisionList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;

/**
 * Manages stacks: groups of objects that are changed together in one transaction. Every object of a stack has the
 * {@link #LABEL}.
 */
public record Stacks(LeaderStub api) {

    /** The label whose value is the stack name. */
    public static final String LABEL = Names.STACK_LABEL;

    /** The service label with the image as written in the Compose file, without the resolved digest. */
    public static final String IMAGE_LABEL = "com.docker.stack.image";

    /** The label of a service that runs a one-off command. Such a service is not part of the stack's specification. */
    public static final String ONE_OFF_LABEL = Names.ONE_OFF_LABEL;

    /** Returns the name of an object's stack; empty if the object belongs to no stack. */
    public static String nameOf(Annotations object) {
        return object.getLabelsOrDefault(LABEL, "");
    }

    /** Returns whether {@code compose up} or {@code compose run} has created the specification. */
    public static boolean isOfProject(ServiceSpec service) {
        return service.getTask().getContainer().containsLabels(ContainerLabels.PROJECT);
    }

    /** Returns a warning if the services of a stack are deployed over those of a Compose project. */
    public static Optional<String> takeoverWarning(List<ServiceSpec> before, List<ServiceSpec> deployed) {
        return before.stream()
                .filter(Stacks::isOfProject)
                .findFirst()
                .filter(any -> !deployed.stream().allMatch(Stacks::isOfProject))
                .map(service -> "this deploy takes over the Compose project " + nameOf(service.getAnnotations())
                        + ": \"compose\" commands do not act on the services that a stack has deployed");
    }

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
    public List<StackChange> deploy(String stack, StackSpec spec, boolean prune, Requester by) {
        return deploy(stack, spec, prune, by, "");
    }

    /** @param commit the Git commit that the specification comes from, for the history */
    public List<StackChange> deploy(String stack, StackSpec spec, boolean prune, Requester by, String commit) {
        return deploy(request(stack, spec, prune).setBy(by).setCommit(commit));
    }

    /** Dry run: returns the changes that {@link #deploy} would make. */
    public List<StackChange> dryRun(String stack, StackSpec spec, boolean prune) {
        return deploy(request(stack, spec, prune).setDryRun(true));
    }

    private static DeployStackRequest.Builder request(String stack, StackSpec spec, boolean prune) {
        return DeployStackRequest.newBuilder().setStack(stack).setSpec(spec).setPrune(prune);
    }

    private List<StackChange> deploy(DeployStackRequest.Builder request) {
        return api.list(leader -> leader.deployStack(request.build()), StackChangeList::getChangesList);
    }

    /**
     * Rolls a stack back to an earlier revision, including its secret and config data, and removes the objects that are
     * not in that revision.
     *
     * @param revision the revision number; empty for the previous revision
     * @throws org.skep.api.SkepException {@code NO_SUCH_REVISION}
     */
    public List<StackChange> rollback(String stack, OptionalLong revision, Requester by) {
        return rollback(stack, revision, by, /* dryRun= */ false);
    }

    /** @param dryRun true to return the changes without making them */
    public List<StackChange> rollback(String stack, OptionalLong revision, Requester by, boolean dryRun) {
        RollbackStackRequest request = RollbackStackRequest.newBuilder()
                .setStack(stack)
                .setRevision(revision.orElse(0))
                .setDryRun(dryRun)
                .setBy(by)
                .build();
        return api.list(leader -> leader.rollbackStack(request), StackChangeList::getChangesList);
    }

    /** Returns the retained revisions of a stack, newest first. */
    public List<StackRevision> history(String stack) {
        return api.list(leader -> leader.getStackHistory(reference(stack)), StackRevisionList::getRevisionsList);
    }
}
