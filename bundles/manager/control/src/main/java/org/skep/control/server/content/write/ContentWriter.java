package org.skep.control.server.content.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentValidator;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.service.RollbackTarget;
import org.skep.control.server.service.RollbackWriter;
import org.skep.control.server.service.ServiceSpecUpdater;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.service.UpdateHoldWriter;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Meta;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.revision.Requester;
import org.skep.rules.Dependents;
import org.skep.rules.JobVersions;
import org.skep.rules.SpecsInUse;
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
        if (content.hasContentOf(newest)) {
            if (newest.hasRestrictedAuthor() && !content.hasRestrictedAuthor() && CallAuthorization.hasHostAccess(tx)) {
                // An admin who writes the same content approves the content.
                tx.update(kind.write().apply(newest.withRestrictedAuthor(false)));
            }
            return newest;
        }
        StoredContent next = newest.nextVersion(first, content, rollbackTo);
        tx.create(kind.write().apply(next));
        return next;
    }

    /**
     * Gives the newest version to the selected services that have other content.
     *
     * @param independent selects the services for which the new version is not part of their unfinished update
     * @param rollback whether completed work is skipped
     */
    public ContentUpdate.Builder updateServices(
            StoredContent first,
            Requester by,
            Predicate<Service> selected,
            Predicate<Service> independent,
            boolean rollback) {
        String newest = contents().newest(first).id();
        UnaryOperator<ServiceSpec> change = spec -> kind.withVersions(
                spec,
                use -> StoredContent.firstVersionId(use.id()).equals(first.id())
                                && !contents().isUpToDate(use.id())
                        ? newest
                        : use.id());
        ContentUpdate.Builder result = ContentUpdate.newBuilder();
        List<Service> replaced = new ArrayList<>();
        for (Service found :
                contents().candidates(first.name()).stream().filter(selected).toList()) {
            Service service = independent.test(found) ? RollbackTarget.changeContent(tx, found, change) : found;
            ServiceSpec spec = change.apply(service.getSpec());
            if (!spec.equals(service.getSpec())) {
                if (independent.test(found)
                        && ServiceSpecUpdater.isRejected(service)
                        && RollbackTarget.changesMoreThan(tx, service, change)) {
                    ServiceWriter.replaceWithoutResuming(tx, service, spec, by);
                } else {
                    ServiceWriter.replace(tx, service, spec, by);
                    replaced.add(service);
                }
                if (!ServiceValidator.isJob(spec) || runAgain(service, rollback)) {
                    result.addServices(service.getId());
                } else if (JobVersions.runsOnChange(spec)) {
                    result.addWarnings(JobVersions.notRunWarning(Names.of(service)));
                }
            }
        }
        replaced.forEach(new UpdateHoldWriter(tx)::afterUpdate);
        return result;
    }

    private boolean runAgain(Service job, boolean rollback) {
        return kind.equals(ContentKind.CONFIG)
                && JobVersions.runIfAwaited(tx, Names.of(job))
                && !(rollback && new RollbackWriter(tx, Set.of()).skipCompletedWork(job));
    }

    /** Deletes old versions that are not in use. */
    public void pruneVersions(StoredContent first) {
        List<StoredContent> versions = contents().versions(first);
        if (versions.size() <= RETAINED_VERSIONS) {
            return;
        }
        Set<String> used = usedVersionIds(Dependents.Target.ofContent(first.name()));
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

    /** Returns the version IDs that are used by services, by their rollbacks, or by unfinished tasks. */
    private Set<String> usedVersionIds(Dependents.Target content) {
        Dependents dependents = new Dependents(tx);
        Set<String> used = new HashSet<>();
        SpecsInUse.restorable(dependents.services(content), dependents.releases(content))
                .flatMap(spec -> contents().referencedVersionIds(spec.getTask()))
                .forEach(used::add);
        for (Task task : dependents.tasks(content)) {
            if (task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                    && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE) {
                contents().referencedVersionIds(task.getSpec()).forEach(used::add);
            }
        }
        return used;
    }

    public void remove(StoredContent first) {
        Predicate<ServiceSpec> uses = spec -> contents().isUsedBy(spec, first.name());
        List<Service> candidates = contents().candidates(first.name());
        InUseCheck.check(
                kind.noun(),
                first.name(),
                "service",
                candidates.stream()
                        .filter(service -> uses.test(service.getSpec()))
                        .map(Names::of)
                        .sorted()
                        .toList());
        InUseCheck.checkRollbackTargets(kind.noun(), first.name(), tx, candidates, uses);
        contents().versions(first).forEach(version -> tx.delete(kind.kind(), version.id()));
        tx.delete(kind.kind(), first.id());
    }

    public ContentReader<T> contents() {
        return new ContentReader<>(kind, tx);
    }
}
