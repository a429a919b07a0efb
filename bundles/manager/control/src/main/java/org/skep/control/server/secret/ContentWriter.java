package org.skep.control.server.secret;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.ContentValidator;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.service.UpdateHoldWriter;
import org.skep.control.server.validation.ServiceValidator;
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

/** Creates, updates and removes secrets or configs within one transaction. */
public record ContentWriter<T extends Message>(ContentKind<T> kind, Transaction tx) {

    /**
     * The number of recent versions that are kept for rollbacks. Older versions are kept only while they are in use.
     */
    private static final int RETAINED_VERSIONS = 5;

    /** Creates a secret or config that {@link ContentValidator} has validated. */
    public StoredContent create(String id, Annotations annotations, ByteString data, Driver templating) {
        if (kind.table().apply(tx).named(annotations.getName()).isPresent()) {
            throw SkepException.state(
                    ErrorCodes.NAME_CONFLICT,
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

    /** @return the first version, with the new labels */
    public StoredContent relabel(StoredContent first, Map<String, String> labels) {
        if (!labels.equals(first.annotations().getLabelsMap())) {
            tx.update(kind.write().apply(first.withLabels(labels)));
        }
        return contents().find(first.id());
    }

    /**
     * Adds a version, unless the newest version has the same content.
     *
     * @param rollbackTo the number of the version that is restored; 0 for new content
     * @return the newest version
     */
    public StoredContent update(StoredContent first, StoredContent content, long rollbackTo) {
        StoredContent newest = contents().newest(first);
        if (content.data().equals(newest.data()) && content.templating().equals(newest.templating())) {
            return newest;
        }
        StoredContent next = newest.nextVersion(first, content, rollbackTo);
        tx.create(kind.write().apply(next));
        return next;
    }

    /**
     * Updates every service that uses an older version to the newest version.
     *
     * @return the IDs of the services whose tasks are replaced; a job gets the version at its next execution
     */
    public List<String> updateServices(StoredContent first, StoredContent newest, Requester by) {
        List<String> rollingServiceIds = new ArrayList<>();
        List<Service> replaced = new ArrayList<>();
        for (Service service : List.copyOf(tx.services().all())) {
            ServiceSpec spec = withVersion(newest.id(), first, service.getSpec());
            if (!spec.equals(service.getSpec())) {
                ServiceWriter.replace(tx, service, spec, by);
                replaced.add(service);
                if (!ServiceValidator.isJob(spec)) {
                    rollingServiceIds.add(service.getId());
                }
            }
        }
        replaced.forEach(new UpdateHoldWriter(tx)::afterUpdate);
        return rollingServiceIds;
    }

    private ServiceSpec withVersion(String id, StoredContent first, ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        List<ContentReference> references = kind.references().apply(container);
        List<ContentReference> updatedReferences = references.stream()
                .map(use -> StoredContent.firstVersionId(use.id()).equals(first.id())
                        ? use.withVersion(id, first.name())
                        : use)
                .toList();
        if (updatedReferences.equals(references)) {
            return spec;
        }
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().setContainer(kind.withReferences().apply(container, updatedReferences));
        return changed.build();
    }

    /** Deletes old versions that are not in use. */
    public void pruneVersions(StoredContent first) {
        List<StoredContent> versions = contents().versions(first);
        if (versions.size() <= RETAINED_VERSIONS) {
            return;
        }
        Set<String> used = usedVersionIds();
        for (StoredContent version : versions.subList(RETAINED_VERSIONS, versions.size())) {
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

    /** Returns the version IDs that are used by services, by their previous specifications, or by unfinished tasks. */
    private Set<String> usedVersionIds() {
        Set<String> used = new HashSet<>();
        for (Service service : tx.services().all()) {
            Stream.of(service.getSpec(), service.getPreviousSpec(), service.getRetainedSpec())
                    .flatMap(spec -> contents().referencedVersionIds(spec.getTask()))
                    .forEach(used::add);
        }
        for (Task task : tx.tasks().all()) {
            if (task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                    && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE) {
                contents().referencedVersionIds(task.getSpec()).forEach(used::add);
            }
        }
        return used;
    }

    public void remove(StoredContent first) {
        Predicate<String> isVersionOf = id -> StoredContent.firstVersionId(id).equals(first.id());
        InUseCheck.check(kind.noun(), first.name(), contents().servicesUsing(isVersionOf), List.of());
        InUseCheck.checkRollbackTargets(kind.noun(), first.name(), tx, spec -> contents()
                .referencedVersionIds(spec.getTask())
                .anyMatch(isVersionOf));
        contents().versions(first).forEach(version -> tx.delete(kind.kind(), version.id()));
        tx.delete(kind.kind(), first.id());
    }

    public ContentReader<T> contents() {
        return new ContentReader<>(kind, tx);
    }
}
