package org.skep.control.testing;

import java.util.ArrayList;
import java.util.List;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.StackRevisionList;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;

/** Records stack operations and returns preset results. */
public final class FakeStacks {

    public final List<StackChange> changes = new ArrayList<>();
    public final List<StackRevision> revisions = new ArrayList<>();
    public final List<String> calls = new ArrayList<>();
    public StackSpec deployed = StackSpec.getDefaultInstance();

    FakeStacks(FakeLeader leader) {
        leader.on(ControlGrpc.getDeployStackMethod(), request -> {
            String call = request.getStack() + (request.getPrune() ? " and prune" : "");
            if (request.getDryRun()) {
                calls.add("rehearse " + call);
            } else {
                calls.add("deploy " + call + " by " + request.getBy().getUser());
                deployed = request.getSpec();
            }
            return result();
        });
        leader.on(ControlGrpc.getRollbackStackMethod(), request -> {
            if (!request.getDryRun()) {
                calls.add("rollback " + request.getStack()
                        + (request.getRevision() == 0 ? "" : " to " + request.getRevision()));
            }
            return result();
        });
        leader.on(
                ControlGrpc.getGetStackHistoryMethod(),
                request -> StackRevisionList.newBuilder()
                        .addAllRevisions(revisions)
                        .build());
        leader.on(ControlGrpc.getRemoveStackMethod(), request -> {
            calls.add("remove " + request.getReference());
            return result();
        });
    }

    private StackChangeList result() {
        return StackChangeList.newBuilder().addAllChanges(changes).build();
    }
}
