package org.skep.stacks;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.authz.RestrictedContent;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.FailedServiceRetry;
import org.skep.control.server.service.ManagedScaling;
import org.skep.control.server.service.RollbackWriter;
import org.skep.control.server.service.ServiceResolver;
import org.skep.control.server.service.ServiceSpecUpdater;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.service.UpdateHoldWriter;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.server.volume.BackupSettingsWriter;
import org.skep.control.server.volume.RelocateSettings;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Ids;
import org.skep.protocol.ImageName;
import org.skep.protocol.Meta;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.JobVersions;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.SpecsInUse;
import org.skep.store.Transaction;

/** Creates and updates the objects of a stack within one transaction. */
public final class StackDeployment {

    private final StackMembers members;
    private final Transaction tx;
    private final ServiceWriter serviceWriter;
    private final RollbackWriter rollbackWriter;
    private final Requester by;
    private final List<StackChange> changes = new ArrayList<>();
    private boolean keepsRotations;
    /** Deferred updates that give new secret and config versions to all but the named services. */
    private final Map<String, BiConsumer<Mode, Set<String>>> contentUpdates = new LinkedHashMap<>();

    /** How the services are written. */
    enum Mode {
        /** Tries the failed services again, even if their specifications are unchanged. */
        DEPLOY,
        DEPLOY_WITHOUT_RETRY,
        /** Skips canaries, checks and completed steps. */
        ROLLBACK
    }

    /** A written service with its previous state and its new specification. */
    private record WrittenService(String id, Optional<Service> existing, ServiceSpec after) {

        ServiceSpec before() {
            return existing.map(Service::getSpec).orElse(ServiceSpec.getDefaultInstance());
        }
    }

    public StackDeployment(String stack, Transaction tx, ServiceWriter serviceWriter, Requester by) {
        this(stack, tx, serviceWriter, by, Set.of());
    }

    /** @param completedJobs the jobs that a rollback does not repeat */
    StackDeployment(
            String stack, Transaction tx, ServiceWriter serviceWriter, Requester by, Set<String> completedJobs) {
        this.rollbackWriter = new RollbackWriter(tx, completedJobs);
        this.members = new StackMembers(stack, tx);
        this.tx = tx;
        this.serviceWriter = serviceWriter;
        this.by = by;
    }

    /** A restore does not call this, because the restored data may need the secrets of its time. */
    StackDeployment keepingRotations() {
        keepsRotations = true;
        return this;
    }

    public List<StackChange> changes() {
        return List.copyOf(changes);
    }

    /** @param prepared deploys the networks and volumes */
    List<StackChange> apply(
            Consumer<StackDeployment> prepared, StackSpec spec, Predicate<StackObjects.Key> removed, Mode mode) {
        StackPruner pruner = new StackPruner(members, tx, this::addChange);
        List<Service> before = members.services();
        pruner.pruneServices(removed);
        prepared.accept(this);
        deployContents(spec, mode);
        if (mode != Mode.ROLLBACK || members.isWholeSwarm()) {
            changes.replaceAll(this::withRevertWarning);
        }
        deployServices(spec.getServicesList(), mode);
        if (mode != Mode.ROLLBACK) {
            Stacks.takeoverWarning(before.stream().map(Service::getSpec).toList(), spec.getServicesList())
                    .ifPresent(text ->
                            addChange(StackChange.newBuilder().setWarning(text).build()));
        }
        pruner.pruneUnused(removed);
        return changes();
    }

    void deployNetwork(Network requested) {
        String name = Names.of(requested);
        Optional<Network> existing = tx.networks().named(name);
        if (existing.isEmpty()) {
            NetworkOperations.add(tx, requested);
            addChange(Action.CREATE, "network", name);
            return;
        }
        Network network = existing.get();
        members.requireMember("network", network.getSpec().getAnnotations());
        NetworkSpec spec = network.getMigrated()
                ? MigratedSpecs.keepSubnets(network.getSpec(), requested.getSpec())
                : requested.getSpec();
        if (!settings(network.getSpec()).equals(settings(spec))) {
            throw network.getPendingDelete()
                    ? SkepException.state(
                            ErrorCodes.IN_USE_BRIEFLY,
                            "network " + name + " has different settings and is being removed",
                            "try again after the last task on the network has stopped")
                    : SkepException.state(
                            "NETWORK_CHANGED",
                            "network " + name + " already exists with different settings and cannot be changed",
                            "use another network name, or remove the stack first");
        }
        // Cancel a pending removal. Tasks that are still attached keep the network.
        tx.update(network.toBuilder().setSpec(spec).setPendingDelete(false).build());
        addChange(network.getPendingDelete() ? Action.CREATE : Action.NONE, "network", name);
    }

    private static NetworkSpec settings(NetworkSpec spec) {
        return spec.toBuilder().clearAnnotations().build();
    }

    public void deployVolume(Volume requested) {
        String name = Names.of(requested);
        Optional<VolumeSpec> before = tx.volumes().named(name).map(Volume::getSpec);
        VolumeSpec after = VolumeOperations.add(tx, requested).getSpec();
        Action ifExists = before.equals(Optional.of(after)) ? Action.NONE : Action.UPDATE;
        addChange(before.isPresent() ? ifExists : Action.CREATE, "volume", name);
    }

    /**
     * Applies the {@code x-skep} settings of a volume that was deployed. A setting that the stack does not declare keeps
     * its value, so that a deploy never ends backups that a command scheduled. A rollback never shortens the retention.
     */
    Optional<Volume> applyVolumeSettings(VolumeSpec declared, boolean rollback) {
        String name = declared.getAnnotations().getName();
        tx.volumes()
                .named(name)
                .ifPresent(volume -> updateVolume(
                        volume,
                        StackErrors.withObjectName(
                                name,
                                () -> RelocateSettings.apply(
                                        new BackupSettingsWriter(tx)
                                                .deploy(volume, declared, isCreated(volume), rollback),
                                        declared))));
        return tx.volumes().named(name);
    }

    private boolean isCreated(Volume volume) {
        return changes.contains(
                change(Action.CREATE, "volume", Names.of(volume)).build());
    }

    private void updateVolume(Volume volume, Volume changed) {
        String name = Names.of(volume);
        StackChange unchanged = change(Action.NONE, "volume", name).build();
        if (!changed.equals(volume)) {
            tx.update(changed);
        }
        if (!changed.getSpec().equals(volume.getSpec())) {
            changes.replaceAll(recorded -> recorded.equals(unchanged)
                    ? change(Action.UPDATE, "volume", name).build()
                    : recorded);
        }
    }

    /**
     * Creates or updates a secret or config. Changed data creates a new version, which the stack's services receive
     * when their specifications are written.
     *
     * @param restored the services that return with the content; empty if the user has supplied the content
     * @return the ID of the newest version
     */
    <T extends Message> String deployContent(
            ContentKind<T> kind,
            Annotations annotations,
            ByteString data,
            Driver templating,
            Optional<List<ServiceSpec>> restored) {
        String name = annotations.getName();
        ContentWriter<T> writer = new ContentWriter<>(kind, tx);
        boolean restricted = restored.filter(
                        services -> RestrictedContent.isRestoredWithMark(tx, kind, name, data, services))
                .isPresent();
        Optional<StoredContent> existing = kind.table().apply(tx).named(name).map(kind.read());
        if (existing.isEmpty()) {
            addChange(Action.CREATE, kind.noun(), name);
            String id =
                    writer.create(Ids.random(), annotations, data, templating).id();
            if (restricted) {
                tx.update(kind.write().apply(writer.contents().find(id).withRestrictedAuthor(true)));
            }
            return id;
        }
        members.requireMember(kind.noun(), existing.get().annotations());
        StoredContent firstVersion = writer.relabel(existing.get(), annotations.getLabelsMap());
        StoredContent previousVersion = writer.contents().newest(firstVersion);
        StoredContent requested = new StoredContent(
                "",
                Meta.getDefaultInstance(),
                annotations,
                data,
                templating,
                ContentVersion.getDefaultInstance(),
                false);

        StoredContent updatedVersion =
                writer.update(firstVersion, requested.withRestrictedAuthor(restricted), /* rollbackTo= */ 0);
        boolean same = updatedVersion.number() == previousVersion.number();
        addChange(same && firstVersion.equals(existing.get()) ? Action.NONE : Action.UPDATE, kind.noun(), name);
        if (!same) {
            contentUpdates.putIfAbsent(firstVersion.id(), (mode, deployed) -> {
                // A rollback does not affect a service that the release left on another version.
                Predicate<Service> affected = service -> mode != Mode.ROLLBACK
                        || writer.contents()
                                .referencedVersionIds(service.getSpec().getTask())
                                .anyMatch(previousVersion.id()::equals);
                ContentUpdate.Builder result = writer.updateServices(
                        firstVersion,
                        by,
                        affected.and(service -> !deployed.contains(Names.of(service))),
                        service -> !members.includes(service.getSpec().getAnnotations()),
                        mode == Mode.ROLLBACK);
                for (String text : result.getWarningsList()) {
                    addChange(StackChange.newBuilder().setWarning(text).build());
                }
                writer.pruneVersions(firstVersion);
            });
        }
        return updatedVersion.id();
    }

    /** A file can return to old content, and a config's file undoes {@code config update}. */
    private StackChange withRevertWarning(StackChange change) {
        String noun = change.getNoun();
        if (change.getAction() != Action.UPDATE || !new StackObjects.Key(noun, change.getName()).isContent()) {
            return change;
        }
        ContentKind<?> kind = noun.equals("secret") ? ContentKind.SECRET : ContentKind.CONFIG;
        ContentReader<?> contents = new ContentReader<>(kind, tx);
        StoredContent first = contents.firstVersions().named(change.getName()).orElseThrow();
        List<StoredContent> newestFirst = contents.versions(first);
        return newestFirst.stream()
                .skip(2)
                .filter(old -> contentUpdates.containsKey(first.id()) && old.hasContentOf(newestFirst.get(0)))
                .findFirst()
                .map(old -> change.toBuilder()
                        .setWarning(noun + " " + change.getName() + " returns to the content of version " + old.number()
                                + ", which undoes version " + newestFirst.get(1).number()
                                + (noun.equals("config")
                                        ? "; to keep a change of \"config update\", also change the source"
                                        : ""))
                        .build())
                .orElse(change);
    }

    private void deployContents(StackSpec spec, Mode mode) {
        Optional<List<ServiceSpec>> restored =
                Optional.of(spec.getServicesList()).filter(any -> mode == Mode.ROLLBACK);
        for (SecretSpec secret : spec.getSecretsList()) {
            String name = secret.getAnnotations().getName();
            if (keepsRotations && new RotatedSecrets(members, tx).keep(secret)) {
                addChange(change(Action.NONE, "secret", name)
                        .setWarning(
                                "secret " + name
                                        + " keeps its content, because its file has an old value that \"secret update\" has replaced; to return to that value, use \"secret update\" again")
                        .build());
            } else {
                deployContent(
                        ContentKind.SECRET,
                        secret.getAnnotations(),
                        secret.getData(),
                        secret.getTemplating(),
                        restored);
            }
        }
        spec.getConfigsList()
                .forEach(config -> deployContent(
                        ContentKind.CONFIG,
                        config.getAnnotations(),
                        config.getData(),
                        config.getTemplating(),
                        restored));
    }

    /** Writes all services before validating any, because a port may move from one service to another. */
    void deployServices(List<ServiceSpec> specs, Mode mode) {
        boolean rollback = mode == Mode.ROLLBACK;
        Map<String, WrittenService> written = new LinkedHashMap<>();
        Set<String> staying = specs.stream()
                .filter(spec -> rollback && rollbackWriter.mustStay(spec))
                .map(spec -> spec.getAnnotations().getName())
                .collect(Collectors.toSet());
        for (ServiceSpec spec : specs) {
            String name = spec.getAnnotations().getName();
            if (!staying.contains(name)) {
                written.put(
                        name,
                        StackErrors.withObjectName(
                                name, () -> write(rollbackWriter.withoutRemoved(spec, staying), mode)));
            } else {
                noteSkippedJob(name);
            }
        }
        Set<String> deployed = new HashSet<>(written.keySet());
        deployed.addAll(staying);
        contentUpdates.values().forEach(update -> update.accept(mode, deployed));
        written.forEach((name, service) -> StackErrors.withObjectName(name, () -> {
            serviceWriter.check(service.id(), service.before(), service.after(), tx);
            return service;
        }));
        // The same deploy may add or remove the dependents of a job.
        changes.replaceAll(change -> JobVersions.runIfAwaited(tx, change));
        if (rollback) {
            written.forEach((name, service) -> {
                Service before = service.existing()
                        .filter(existing -> existing.getId().equals(service.id()))
                        .orElse(Service.newBuilder().setId(service.id()).build());
                if (rollbackWriter.skipCompletedWork(before)) {
                    noteSkippedJob(name);
                }
            });
        }
        written.values().forEach(service -> updateHold(service, rollback));
    }

    private void noteSkippedJob(String name) {
        changes.replaceAll(change -> change.getName().equals(name)
                ? change.toBuilder().clearRestarts().build()
                : change);
        addChange(StackObjects.Key.service(name)
                .note(
                        "stops and does not run again, because it has completed before; if its data was replaced since, use \"service update --force "
                                + name + "\""));
    }

    /** Call this after all services are written, because a dependency may follow its dependents in the stack. */
    private void updateHold(WrittenService service, boolean rollback) {
        // A service that changed its mode has a new ID, and counts as new.
        Service before = service.existing()
                .filter(existing -> existing.getId().equals(service.id()))
                .orElse(Service.getDefaultInstance());
        UpdateHoldWriter holds = new UpdateHoldWriter(tx);
        holds.checkHoldCanEnd(holds.afterChange(before, service.id(), name -> !rollback && !replacesTasksOf(name)));
    }

    private boolean replacesTasksOf(String service) {
        return changes.stream()
                .anyMatch(change -> change.getRestarts() && change.getName().equals(service));
    }

    private WrittenService write(ServiceSpec spec, Mode mode) {
        Optional<Service> existing = tx.services().named(spec.getAnnotations().getName());
        ServiceSpec.Builder tagged = spec.toBuilder();
        ContainerSpec.Builder container = tagged.getTaskBuilder().getContainerBuilder();
        container.setImage(ImageName.tagged(container.getImage()));
        ServiceSpec versioned =
                ContentKind.withAllVersions(tagged.build(), (kind, use) -> version(kind, use, existing));
        ServiceResolver.requireExactNames(versioned, tx);
        ServiceSpec requested = ServiceResolver.resolve(versioned, versioned, tx);
        ServiceSpec resolved = existing.filter(Service::getMigrated)
                .map(service -> MigratedSpecs.keepEquivalentParts(service.getSpec(), requested, tx))
                .orElse(requested);
        existing.ifPresent(
                service -> members.requireMember("service", service.getSpec().getAnnotations()));
        return store(
                existing,
                existing.map(service -> OnDemandJobs.withoutUnintendedRun(
                                service.getSpec(), ManagedScaling.keep(tx, service, resolved)))
                        .orElse(resolved),
                mode);
    }

    /** Prefers a version that the service has, so that equal content replaces no tasks. Empty for the newest version. */
    private String version(ContentKind<?> kind, ContentReference use, Optional<Service> existing) {
        ContentReader<?> contents = new ContentReader<>(kind, tx);
        Optional<StoredContent> named = contents.version(use.id());
        Optional<StoredContent> requested =
                named.or(() -> contents.firstVersions().named(use.name()).map(contents::newest));
        return existing.stream()
                .flatMap(service -> Stream.concat(Stream.of(service.getSpec()), SpecsInUse.required(service)))
                .flatMap(spec -> kind.references(spec).stream())
                .filter(present -> present.name().equals(use.name()))
                .flatMap(present -> contents.version(present.id()).stream())
                .filter(present -> requested.filter(present::hasContentOf).isPresent())
                .findFirst()
                .or(() -> named)
                .map(StoredContent::id)
                .orElse("");
    }

    private WrittenService store(Optional<Service> existing, ServiceSpec resolved, Mode mode) {
        ServiceSpec before = existing.map(Service::getSpec).orElse(ServiceSpec.getDefaultInstance());
        if (existing.isPresent() && before.getModeCase() == resolved.getModeCase()) {
            Service service = existing.get();
            boolean same = before.equals(resolved);
            // The first deploy after a migration adds the keys that Docker's client ignores, such as depends_on.
            boolean staysCompleted = service.getMigrated()
                    && ProgramHistory.isSkipped(service)
                    && !ServiceSpecUpdater.tasksDiffer(before, resolved);
            boolean onlyContent = !same && (staysCompleted || changesOnlyContentOfJob(before, resolved));
            boolean newTasks = ServiceSpecUpdater.tasksDiffer(before, resolved) && !onlyContent;
            FailedServiceRetry retry =
                    new FailedServiceRetry(tx, service, serviceWriter.clock().instant());
            boolean retried =
                    !newTasks && mode != Mode.DEPLOY_WITHOUT_RETRY && !members.isWholeSwarm() && retry.isNeeded();
            if (retried) {
                retry.removeFailedTasks();
            }
            if (onlyContent && !retried) {
                service = ServiceWriter.replace(tx, service, resolved, by);
            } else if (!same || retried || service.getPreStart().getFailed()) {
                service = serviceWriter.update(tx, service, resolved, by, /* independent= */ false);
            }
            addChange(
                    same && !retried ? Action.NONE : Action.UPDATE,
                    service,
                    before,
                    newTasks || onlyContent && retried);
            return new WrittenService(service.getId(), existing, resolved);
        }
        // A service cannot change its mode, so the service is recreated.
        existing.ifPresent(service -> ServiceWriter.remove(tx, service));
        Service service = serviceWriter.create(tx, Ids.random(), resolved, by);
        addChange(existing.isPresent() ? Action.UPDATE : Action.CREATE, service, before, existing.isPresent());
        return new WrittenService(service.getId(), existing, resolved);
    }

    /** Whether the service is a job and only the version of a secret or config changes. */
    private static boolean changesOnlyContentOfJob(ServiceSpec before, ServiceSpec after) {
        return ServiceValidator.isJob(after)
                && ContentKind.withoutVersionIds(before).equals(ContentKind.withoutVersionIds(after));
    }

    private void addChange(Action action, Service service, ServiceSpec before, boolean restarts) {
        StackChange.Builder change =
                change(action, "service", Names.of(service)).setId(service.getId());
        if (action != Action.NONE) {
            change.setAfter(service.getSpec()).setRestarts(restarts);
        }
        if (action == Action.UPDATE) {
            change.setBefore(before);
        }
        addChange(change.build());
    }

    private void addChange(Action action, String noun, String name) {
        addChange(change(action, noun, name).build());
    }

    void addChange(StackChange change) {
        changes.add(change);
    }

    private static StackChange.Builder change(Action action, String noun, String name) {
        return StackChange.newBuilder().setAction(action).setNoun(noun).setName(name);
    }
}
