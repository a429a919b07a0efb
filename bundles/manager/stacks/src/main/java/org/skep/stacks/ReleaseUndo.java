package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.service.ServiceSpecUpdater;
import org.skep.control.server.service.SpecMerge;
import org.skep.protocol.ImageName;
import org.skep.protocol.LogPosition;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.SpecsInUse;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.View;

/** Computes how to undo the releases after a revision, without undoing the changes that users made independently. */
final class ReleaseUndo {
    /** What to do with a service whose later update conflicts with the rollback. */
    enum LaterUpdates {
        KEEP,
        UNDO
    }

    /** The objects to write and to remove, and the notes that explain the result. */
    record Plan(Map<Key, Message> written, Set<Key> removed, List<StackChange> notes) {}

    private final View view;
    private final Map<Key, Message> serving;
    private final Map<Key, Message> before;
    private final Map<Key, Message> after;
    private final Map<Key, Message> replaced;

    /** Whether the files of two revisions take the place of the record. */
    private final boolean fromFiles;

    /** Another client's deploy leaves no trace on unchanged services, but its image may need the added services. */
    private final boolean hasLaterImage;

    /** @param number the revision that a user has named; 0 for the previous revision */
    ReleaseUndo(View view, ReleaseHistory history, long number) {
        this.view = view;
        this.serving = StackObjects.serving(new StackMembers(history.stack(), view));
        this.fromFiles = number != 0 || !history.newest().hasRecord();
        ReleaseRecord record = fromFiles
                ? compareFiles(view, history, number)
                : history.newest().getRecord();
        this.hasLaterImage = history.newest().getStack().getServicesList().stream()
                .anyMatch(released -> view.services()
                        .named(released.getAnnotations().getName())
                        .filter(service -> service.getUpdateStatus().getState() == UpdateStatus.UpdateState.COMPLETED
                                && LogPosition.created(history.newest().getMeta())
                                        .isBefore(LogPosition.started(service.getUpdateStatus())))
                        .filter(service -> !imageOf(service.getSpec()).equals(imageOf(released)))
                        .isPresent());
        this.before = StackObjects.of(record.getBefore());
        this.after = StackObjects.of(record.getAfter());
        this.replaced = StackObjects.of(record.getReplaced());
    }

    /** @param replaced the old specifications of the services whose updates are unfinished */
    static ReleaseRecord.Builder compare(
            Map<Key, Message> before, Map<Key, Message> after, Map<Key, Message> replaced) {
        Predicate<Key> unchanged = key -> Objects.equals(before.get(key), after.get(key)) && !replaced.containsKey(key);
        Map<Key, Message> old = new LinkedHashMap<>(before);
        Map<Key, Message> written = new LinkedHashMap<>(after);
        old.keySet().removeIf(unchanged);
        written.keySet().removeIf(unchanged);
        written.replaceAll((key, object) -> StackObjects.digest(object));
        return ReleaseRecord.newBuilder()
                .setBefore(StackObjects.toSpec(old))
                .setAfter(StackObjects.toSpec(written))
                .setReplaced(StackObjects.toSpec(replaced));
    }

    private static ReleaseRecord compareFiles(View view, ReleaseHistory history, long number) {
        Revision target = history.target(number);
        Map<Key, Message> before = StackObjects.of(target.getStack());
        Map<Key, Message> after = StackObjects.of(history.newest().getStack());
        before.replaceAll((key, object) -> after.get(key) instanceof ServiceSpec newest
                ? StackImagePinning.keepResolvedImage(newest, (ServiceSpec) object)
                : object);
        Map<Key, Message> replaced =
                StackObjects.of(history.previous().map(Revision::getStack).orElse(StackSpec.getDefaultInstance()));
        replaced.keySet()
                .removeIf(key -> !key.isService()
                        || history.isNewestServing(view)
                        || view.services()
                                .named(key.name())
                                .filter(service -> SpecsInUse.isUnfinished(service)
                                        || SpecsInUse.isRollback(
                                                service.getUpdateStatus().getState()))
                                .isEmpty());
        // A rollback stores the files of its target, although it keeps the services that other releases have changed.
        history.newestFirst().stream()
                .takeWhile(later -> number != 0 && later.getNumber() > number)
                .flatMap(later -> StackObjects.of(later.getStack()).entrySet().stream())
                .filter(object ->
                        object.getKey().isService() && !object.getValue().equals(before.get(object.getKey())))
                .forEach(object -> replaced.putIfAbsent(
                        object.getKey(),
                        after.computeIfAbsent(
                                object.getKey(),
                                key -> view.services().named(key.name()).isPresent() ? object.getValue() : null)));
        replaced.values().removeIf(Objects::isNull);
        if (number == 0) {
            Revision first = history.newestFirst().get(history.newestFirst().indexOf(target) - 1);
            before.replaceAll((key, object) -> predates(view, key, first) ? after.getOrDefault(key, object) : object);
        }
        return compare(before, after, replaced).build();
    }

    /** Whether a secret or config had its newest content before the release, as after a rotation. */
    private static boolean predates(View view, Key key, Revision release) {
        return ContentKind.ALL.stream()
                .filter(kind -> kind.noun().equals(key.noun()))
                .map(kind -> new ContentReader<>(kind, view))
                .flatMap(contents -> contents.firstVersions().named(key.name()).map(contents::newest).stream())
                .anyMatch(
                        newest -> LogPosition.created(newest.meta()).isBefore(LogPosition.created(release.getMeta())));
    }

    /** Returns the objects that a rollback changes. */
    Plan plan(LaterUpdates later) {
        Plan plan = new Plan(new LinkedHashMap<>(), new HashSet<>(), new ArrayList<>());
        Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .forEach(key -> undo(key, later, plan));
        if (fromFiles) {
            addUsersOfContent(plan.written());
        }
        serving.keySet().stream()
                .filter(key -> key.isService()
                        && !before.containsKey(key)
                        && !after.containsKey(key)
                        && !plan.written().containsKey(key))
                .forEach(key -> plan.notes().add(key.note("stays, because the release did not change it")));
        return plan;
    }

    private void undo(Key key, LaterUpdates later, Plan plan) {
        Message old = before.get(key);
        if (!isAsReleased(key)) {
            if (serving.containsKey(key) || !fromFiles) {
                plan.notes().add(key.note("stays as a later command has left it"));
            }
        } else if (serving.get(key) instanceof ServiceSpec current) {
            undoService(key, current, later, plan);
        } else if (old == null) {
            plan.removed().add(key);
        } else if (old instanceof ServiceSpec spec) {
            plan.written().put(key, withRotatedSecrets(spec, ServiceSpec.getDefaultInstance()));
        } else {
            // A volume without backup settings would keep those of the release.
            plan.written()
                    .put(
                            key,
                            !fromFiles && old instanceof VolumeSpec volume
                                    ? volume.toBuilder()
                                            .setBackup(volume.getBackup())
                                            .build()
                                    : old);
        }
    }

    /** Files have no versions, so they do not show that new content has changed a service. */
    private void addUsersOfContent(Map<Key, Message> written) {
        serving.forEach((key, object) -> {
            if (object instanceof ServiceSpec current && !after.containsKey(key)) {
                ServiceSpec restored = ContentKind.withAllVersions(
                        current, (kind, use) -> written.containsKey(new Key(kind.noun(), use.name())) ? "" : use.id());
                if (!restored.equals(current)) {
                    written.put(key, restored);
                }
            }
        });
    }

    /** Whether no user has removed the object, created the object again, or replaced its content. */
    private boolean isAsReleased(Key key) {
        Message current = serving.get(key);
        if (current == null || !after.containsKey(key)) {
            return current == null && !after.containsKey(key);
        }
        // A stored network or volume has defaults that the files lack.
        return current instanceof ServiceSpec
                || current instanceof NetworkSpec
                || fromFiles && current instanceof VolumeSpec
                || StackObjects.digest(current).equals(after.get(key));
    }

    private void undoService(Key key, ServiceSpec current, LaterUpdates later, Plan plan) {
        ServiceSpec released = (ServiceSpec) after.get(key);
        // If the old tasks still serve, their differences from the release are not a user's changes.
        ServiceSpec changed =
                replaced.get(key) instanceof ServiceSpec oldTasks && ServiceSpecUpdater.tasksDiffer(current, released)
                        ? SpecMerge.carry(oldTasks, released, current)
                        : current;
        if (!(before.get(key) instanceof ServiceSpec old)) {
            if (!StackObjects.settingsDiffer(released, changed) && !(hasLaterImage && later == LaterUpdates.UNDO)
                    || mayOverwrite(key, later, plan)) {
                plan.removed().add(key);
            }
            return;
        }
        ServiceSpec merged = SpecMerge.revert(released, old, changed);
        // The changes of a user without host access must not reach a task that has such access.
        if (fromFiles || HostAccessPolicy.hasMoreAccess(view, merged, current)) {
            merged = old.toBuilder().setAnnotations(merged.getAnnotations()).build();
        }
        if (StackObjects.settingsDiffer(merged, SpecMerge.carryBack(released, old, changed))
                && !mayOverwrite(key, later, plan)) {
            return;
        }
        if (!merged.equals(old)) {
            plan.notes()
                    .add(key.note("keeps its later changes").toBuilder()
                            .setBefore(old)
                            .setAfter(merged)
                            .build());
        }
        plan.written().put(key, withLaterContent(merged, released, current));
    }

    private static String imageOf(ServiceSpec spec) {
        return ImageName.tagged(spec.getTask().getContainer().getImage());
    }

    private boolean mayOverwrite(Key key, LaterUpdates later, Plan plan) {
        String warning = before.containsKey(key)
                ? "the rollback undoes a later update of service " + key.name()
                : "the rollback removes service " + key.name() + ", which a later update may need";
        plan.notes()
                .add(
                        later == LaterUpdates.UNDO
                                ? StackChange.newBuilder().setWarning(warning).build()
                                : key.note("keeps a later update"));
        return later == LaterUpdates.UNDO;
    }

    /** Old tasks receive the updates of the content that the release has dropped. */
    private ServiceSpec withLaterContent(ServiceSpec merged, ServiceSpec released, ServiceSpec current) {
        return withRotatedSecrets(
                ContentKind.withAllVersions(
                        merged,
                        (kind, use) -> kind.references(current).stream()
                                .filter(served -> served.name().equals(use.name())
                                        && !new ContentReader<>(kind, view).isUsedBy(released, use.name()))
                                .filter(served -> !fromFiles)
                                .findFirst()
                                .orElse(use)
                                .id()),
                current);
    }

    /** The service has missed the rotations of the secrets that it does not use now. */
    private ServiceSpec withRotatedSecrets(ServiceSpec spec, ServiceSpec current) {
        ContentReader<?> secrets = new ContentReader<>(ContentKind.SECRET, view);
        return ContentKind.SECRET.withVersions(spec, use -> secrets.isUsedBy(current, use.name()) ? use.id() : "");
    }
}
