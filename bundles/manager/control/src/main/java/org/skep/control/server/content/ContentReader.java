package org.skep.control.server.content;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.Content;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/**
 * Reads secrets or configs and their versions from one view of the state. Each version is a separate stored object. The
 * first version holds the name and labels, and identifies the secret or config.
 */
public record ContentReader<T extends Message>(ContentKind<T> kind, View view) {

    /** Resolves a reference to the first version. */
    public StoredContent find(String reference) {
        return ReferenceResolver.resolve(kind.noun(), reference, firstVersions(), StoredContent::name);
    }

    /** Returns the version with this ID, if that version is retained. */
    public Optional<StoredContent> version(String id) {
        return kind.table()
                .apply(view)
                .get(id)
                .map(kind.read())
                .filter(content -> !content.internal() && !content.data().isEmpty());
    }

    /** Returns the retained versions, newest first. */
    public List<StoredContent> versions(StoredContent first) {
        return Stream.concat(
                        Stream.of(first).filter(content -> !content.data().isEmpty()),
                        kind.table().apply(view).withIdPrefix(first.versionIdPrefix()).stream()
                                .map(kind.read()))
                .sorted(StoredContent.NEWEST_FIRST)
                .toList();
    }

    public StoredContent newest(StoredContent first) {
        return versions(first).get(0);
    }

    public List<T> list() {
        return firstVersions().all().stream()
                .sorted(Comparator.comparing(StoredContent::name))
                .map(this::toUserView)
                .toList();
    }

    /**
     * Combines the name and labels of the first version with the data of the newest version. Omits the data of a
     * secret.
     */
    public T toUserView(StoredContent first) {
        StoredContent newest = newest(first);
        StoredContent merged = newest.number() == 1 ? first : first.mergedWith(newest);
        return kind.write().apply(kind.readable() ? merged : merged.withData(ByteString.EMPTY));
    }

    public List<Content> history(StoredContent first) {
        return versions(first).stream()
                .map(version -> toHistoryEntry(first.name(), version))
                .toList();
    }

    private Content toHistoryEntry(String name, StoredContent version) {
        return Content.newBuilder()
                .setNumber(version.number())
                .setCreatedAt(version.meta().getCreatedAt())
                .setSize(kind.readable() ? version.data().size() : 0)
                .setRollbackTo(version.version().getRollbackTo())
                .addAllServices(servicesUsing(name, version))
                .build();
    }

    private List<String> servicesUsing(String name, StoredContent version) {
        return candidates(name).stream()
                .filter(service ->
                        referencesInUse(service).map(ContentReference::id).anyMatch(version.id()::equals))
                .map(Names::of)
                .sorted()
                .toList();
    }

    /** Returns the services that may use the named secret or config, now or after a rollback. */
    public List<Service> candidates(String name) {
        return new Dependents(view).services(Dependents.Target.ofContent(name));
    }

    public Stream<String> referencedVersionIds(TaskSpec task) {
        return kind.references().apply(task.getContainer()).stream().map(ContentReference::id);
    }

    public FirstVersionTable<T> firstVersions() {
        return new FirstVersionTable<>(kind, kind.table().apply(view));
    }

    /** Whether the specification refers to any version of the named secret or config. */
    public boolean isUsedBy(ServiceSpec spec, String name) {
        return kind.references(spec).stream()
                .anyMatch(reference -> reference.name().equals(name));
    }

    /** Whether the version exists, and has the newest content. A rollback adds a version with earlier content. */
    public boolean isUpToDate(String versionId) {
        return version(versionId)
                .filter(version -> version.hasContentOf(newest(find(StoredContent.firstVersionId(versionId)))))
                .isPresent();
    }

    /** Includes the old tasks of a waiting update, which keep their files until they restart. */
    public Stream<ContentReference> referencesInUse(Service service) {
        Stream<TaskSpec> oldTasks = SpecsInUse.keepsOldTasks(service)
                ? view.tasks().ofService(service.getId()).stream()
                        .filter(task -> task.getDesiredState() == TaskState.RUNNING)
                        .map(Task::getSpec)
                : Stream.empty();
        return Stream.concat(SpecsInUse.required(service).map(ServiceSpec::getTask), oldTasks)
                .flatMap(task -> kind.references().apply(task.getContainer()).stream());
    }
}
