package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.OptionalLong;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.protocol.control.DeployStackRequest;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.StackRevisionList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;

/** Implements {@link Stacks} with calls to the leader. */
record StacksClient(LeaderStub api) implements Stacks {

    @Override
    public List<StackChange> deploy(String stack, StackSpec spec, boolean prune, Requester by) {
        return deploy(request(stack, spec, prune).setBy(by));
    }

    /** Performs a dry run of a deploy. */
    @Override
    public List<StackChange> rehearse(String stack, StackSpec spec, boolean prune) {
        return deploy(request(stack, spec, prune).setDryRun(true));
    }

    private static DeployStackRequest.Builder request(String stack, StackSpec spec, boolean prune) {
        return DeployStackRequest.newBuilder().setStack(stack).setSpec(spec).setPrune(prune);
    }

    private List<StackChange> deploy(DeployStackRequest.Builder request) {
        return api.list(leader -> leader.deployStack(request.build()), StackChangeList::getChangesList);
    }

    @Override
    public List<StackChange> rollback(String stack, OptionalLong revision, Requester by) {
        return rollback(stack, revision, RollbackStackRequest.newBuilder().setBy(by));
    }

    @Override
    public List<StackChange> rehearseRollback(String stack, OptionalLong revision) {
        return rollback(stack, revision, RollbackStackRequest.newBuilder().setDryRun(true));
    }

    private List<StackChange> rollback(String stack, OptionalLong revision, RollbackStackRequest.Builder request) {
        request.setStack(stack).setRevision(revision.orElse(0));
        return api.list(leader -> leader.rollbackStack(request.build()), StackChangeList::getChangesList);
    }

    @Override
    public List<StackRevision> history(String stack) {
        return api.list(leader -> leader.getStackHistory(reference(stack)), StackRevisionList::getRevisionsList);
    }

    @Override
    public List<StackChange> remove(String stack) {
        return api.list(leader -> leader.removeStack(reference(stack)), StackChangeList::getChangesList);
    }
}
