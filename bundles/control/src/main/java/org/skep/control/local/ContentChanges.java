package org.skep.control.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Meta;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.revision.Requester;
import org.skep.store.Transaction;

/** What happens to secrets or configs in one transaction. */
record ContentChanges<T extends Message>(ContentKind<T> kind, Transaction tx) {

    /** The newest versions that are kept to go back to; older ones only while somebody uses them. */
    private static final int KEPT = 5;

    /** Adds one that {@link ContentRules} found right. */
    StoredContent create(String id, Annotations annotations, ByteString data, Driver templating) {
        if (kind.table().apply(tx).named(annotations.getName()).isPresent()) {
            throw SkepException.state(
                    "NAME_CONFLICT",
                    kind.noun() + " " + annotations.getName() + " already exists",
                    "choose another name, or use \"" + kind.noun() + " update\"");
        }
        StoredContent first = new StoredContent(
                id,
                Meta.getDefaultInstance(),
                annotations,
                data,
                templating,
                ContentVersion.getDefaultInstance(),
                false);
        tx.create(kind.write().apply(first));
        return first;
    }

    /** @return the first version, as it is then */
    StoredContent relabel(StoredContent first, Map<String, String> labels) {
        if (!labels.equals(first.annotations().getLabelsMap())) {
            tx.update(kind.write().apply(first.withLabels(labels)));
        }
        return contents().find(first.id());
    }

    /**
     * Makes a content the newest, unless it is that already.
     *
     * @param rollbackTo the number of the version it is from; 0 if it is new
     * @return the newest version
     */
    StoredContent update(StoredContent first, StoredContent content, long rollbackTo) {
        StoredContent newest = contents().newest(first);
        if (content.data().equals(newest.data()) && content.templating().equals(newest.templating())) {
            return newest;
        }
        StoredContent next = newest.next(first, content, rollbackTo);
        tx.create(kind.write().apply(next));
        return next;
    }

    /**
     * Gives the newest version to all services that use another one, as an update of each.
     *
     * @return the IDs of those whose tasks are replaced: a job has it from its next execution on
     */
    List<String> spread(StoredContent first, StoredContent newest, Requester by) {
        List<String> rolling = new ArrayList<>();
        for (Service service : List.copyOf(tx.services().all())) {
            ServiceSpec spec = with(newest.id(), first, service.getSpec());
            if (!spec.equals(service.getSpec())) {
                ServiceWrites.replace(tx, service, spec, by);
                if (!ServiceRules.isJob(spec)) {
                    rolling.add(service.getId());
                }
            }
        }
        return rolling;
    }

    private ServiceSpec with(String id, StoredContent first, ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        List<ContentUse> uses = kind.uses().apply(container);
        List<ContentUse> moved = uses.stream()
                .map(use -> StoredContent.first(use.id()).equals(first.id())
                        ? new ContentUse(id, first.name(), use.file())
                        : use)
                .toList();
        if (moved.equals(uses)) {
            return spec;
        }
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().setContainer(kind.using().apply(container, moved));
        return changed.build();
    }

    /** Forgets old versions that nobody uses. */
    void forgetOld(StoredContent first) {
        List<StoredContent> versions = contents().versions(first);
        if (versions.size() <= KEPT) {
            return;
        }
        Set<String> used = used();
        for (StoredContent version : versions.subList(KEPT, versions.size())) {
            if (used.contains(version.id())) {
                continue;
            }
            if (version.id().equals(first.id())) {
                tx.update(kind.write().apply(first.withData(ByteString.EMPTY)));
            } else {
                tx.delete(kind.kind(), version.id());
            }
        }
    }

    /** By services, by what an update may go back to, and by tasks that are still to run. */
    private Set<String> used() {
        Set<String> used = new HashSet<>();
        for (Service service : tx.services().all()) {
            Stream.of(service.getSpec(), service.getPreviousSpec())
                    .flatMap(spec -> contents().uses(spec.getTask()))
                    .forEach(used::add);
        }
        for (Task task : tx.tasks().all()) {
            if (task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                    && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE) {
                contents().uses(task.getSpec()).forEach(used::add);
            }
        }
        return used;
    }

    void remove(StoredContent first) {
        Predicate<String> mine = id -> StoredContent.first(id).equals(first.id());
        InUse.check(kind.noun(), first.name(), contents().users(mine), List.of());
        InUse.checkUpdates(kind.noun(), first.name(), tx, spec -> contents()
                .uses(spec.getTask())
                .anyMatch(mine));
        contents().versions(first).forEach(version -> tx.delete(kind.kind(), version.id()));
        tx.delete(kind.kind(), first.id());
    }

    Contents<T> contents() {
        return new Contents<>(kind, tx);
    }
}
