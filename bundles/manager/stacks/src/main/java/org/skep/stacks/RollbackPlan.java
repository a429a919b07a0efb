package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.JobVersions;
import org.skep.stacks.ReleaseUndo.LaterUpdates;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.View;

/** The objects that the rollback of a stack to a revision writes and removes. */
record RollbackPlan(
        long revision,
        String commit,
        StackSpec files,
        StackSpec written,
        Set<Key> removed,
        List<StackChange> notes,
        Set<String> completedJobs) {
    /** @param number 0 for the previous revision */
    static RollbackPlan of(View view, String stack, long number, LaterUpdates later) {
        ReleaseHistory history = ReleaseHistory.of(view, stack);
        Revision target = history.target(number);
        Map<Key, Message> files = StackObjects.of(target.getStack());
        Set<Key> existing = StackObjects.serving(new StackMembers(stack, view)).keySet();
        Map<Key, Message> written = new LinkedHashMap<>(files);
        Set<Key> removed;
        List<StackChange> notes = List.of();
        if (target.equals(history.newest())) {
            // A rollback to the newest revision undoes the manual changes.
            written.replaceAll((key, object) ->
                    object instanceof ServiceSpec spec ? StackImagePinning.keepResolvedImage(view, spec) : object);
            removed = existing.stream()
                    .filter(key -> !files.containsKey(key) && !key.isContent())
                    .collect(Collectors.toSet());
        } else {
            ReleaseUndo.Plan undo = new ReleaseUndo(view, history, number).plan(later);
            notes = undo.notes();
            // Restore missing objects if the user named the revision, or if only that revision has the objects.
            Set<Key> newest = StackObjects.of(history.newest().getStack()).keySet();
            written.keySet()
                    .removeIf(key -> !undo.written().containsKey(key)
                            && (existing.contains(key) || number == 0 && (newest.contains(key) || key.isService())));

            written.putAll(undo.written());
            removed = undo.removed();
        }
        return new RollbackPlan(
                target.getNumber(),
                target.getRelease().getCommit(),
                StackObjects.toSpec(files),
                StackObjects.toSpec(written),
                removed,
                notes,
                JobVersions.awaitedBy(Stream.of(files, written)
                                .flatMap(objects -> StackObjects.toSpec(objects).getServicesList().stream()))
                        .filter(job -> history.hadCompleted(job, number))
                        .collect(Collectors.toSet()));
    }
}
