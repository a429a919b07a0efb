package org.skep.migration.leader;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.DryRunAbort;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentValidator;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.ServiceResolver;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.control.MigratedNode;
import org.skep.protocol.control.MigrationObjects;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Revisions;
import org.skep.rules.placement.DataGuard.Consent;
import org.skep.rules.volume.VolumeLease;
import org.skep.stacks.StackMembers;
import org.skep.stacks.StackRevisionBuilder;
import org.skep.stacks.StackValidator;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/** Applies one {@link MigrationWrite}. A dry run executes the same code, and collects the errors. */
final class MigrationWriter {
    private static final ByteString PLACEHOLDER = ByteString.copyFromUtf8("placeholder");

    private final MigrationWrite request;
    private final MigrationObjects objects;
    private final NetworkOperations networks;
    private final VolumeOperations volumes;
    private final ServiceWriter serviceWriter;
    private final List<String> problems = new ArrayList<>();

    MigrationWriter(
            MigrationWrite request, NetworkOperations networks, VolumeOperations volumes, ServiceWriter serviceWriter) {
        this.request = request;
        this.objects = request.getCreate();
        this.networks = networks;
        this.volumes = volumes;
        this.serviceWriter = serviceWriter;
    }

    /** Returns the problems of a dry run. */
    List<String> write(ManagerStore store) {
        List<Network> newNetworks = new ArrayList<>();
        for (NetworkSpec spec : objects.getNetworksList()) {
            attempt("network", spec.getAnnotations().getName(), () -> newNetworks.add(prepare(spec)));
        }
        List<Volume> newVolumes = new ArrayList<>();
        for (Volume volume : objects.getVolumesList()) {
            attempt("volume", Names.of(volume), () -> newVolumes.add(prepare(volume)));
        }
        DryRunAbort.update(store, request.getDryRun(), Consent.ofExisting((_, _) -> true), tx -> {
            replaceJournal(tx);
            remove(tx);
            create(tx, newNetworks, newVolumes);
            return List.of();
        });
        return problems.stream().distinct().toList();
    }

    private Network prepare(NetworkSpec spec) {
        return networks.prepare(spec).toBuilder().setMigrated(true).build();
    }

    private Volume prepare(Volume volume) {
        return volumes.prepare(volume.getSpec()).toBuilder()
                .addAllLocations(volume.getLocationsList())
                .build();
    }

    private void attempt(String noun, String name, Runnable step) {
        try {
            step.run();
        } catch (SkepException e) {
            String subject = noun + " " + name;
            String prefix = e.getMessage().contains(subject) ? "" : subject + ": ";
            if (!request.getDryRun()) {
                throw new SkepException(e.kind(), e.code(), prefix + e.getMessage(), e.hint(), e);
            }
            problems.add(prefix + e.line());
        }
    }

    private void replaceJournal(Transaction tx) {
        Cluster cluster = tx.cluster().orElseThrow();
        if (cluster.getMigrationSequence() != request.getSequence()) {
            throw SkepException.state(
                    "MIGRATION_CONFLICT",
                    "another \"swarm migrate\" command has changed the migration",
                    "wait until that command has ended");
        }
        tx.update(cluster.toBuilder()
                .setMigrationJournal(request.getJournal())
                .setMigrationSequence(request.getSequence() + 1)
                .build());
    }

    private void remove(Transaction tx) {
        List<Service> removed = request.getRemoveServicesList().stream()
                .flatMap(name -> tx.services().named(name).stream())
                .toList();
        removed.forEach(service -> ServiceWriter.remove(tx, service));
        stacks(removed.stream().map(Service::getSpec)).stream()
                .filter(stack -> new StackMembers(stack, tx).services().isEmpty())
                .forEach(stack -> Revisions.forget(tx, Revisions.ofStack(stack)));
        for (String name : request.getRemoveVolumesList()) {
            tx.volumes().named(name).ifPresent(volume -> {
                VolumeLease.requireIdle(volume);
                if (volume.hasHostPath()) {
                    new MigratedSources(tx).removePath(volume);
                } else {
                    tx.delete(Kind.VOLUME, volume.getId());
                }
            });
        }
    }

    private void create(Transaction tx, List<Network> newNetworks, List<Volume> newVolumes) {
        if (request.getDryRun()) {
            request.getAssumedSecretsList().forEach(name -> assume(tx, ContentKind.SECRET, name));
            request.getAssumedConfigsList().forEach(name -> assume(tx, ContentKind.CONFIG, name));
        }
        for (MigratedNode node : objects.getNodesList()) {
            attempt("node", node.getId(), () -> updateNode(tx, node));
        }
        for (Network network : newNetworks) {
            attempt("network", Names.of(network), () -> NetworkOperations.add(tx, network));
        }
        for (Volume volume : newVolumes) {
            attempt("volume", Names.of(volume), () -> createVolume(tx, volume));
        }
        for (ServiceSpec spec : objects.getServicesList()) {
            attempt("service", spec.getAnnotations().getName(), () -> createService(tx, spec));
        }
        new MigratedSources(tx).record(objects.getTasksList());
        objects.getCompletedTasksList().forEach(new CompletedWork(tx)::record);
        for (String stack : stacks(objects.getServicesList().stream())) {
            attempt("stack", stack, () -> recordRevision(tx, stack));
        }
    }

    private <T extends Message> void assume(Transaction tx, ContentKind<T> kind, String name) {
        if (kind.table().apply(tx).named(name).isEmpty()) {
            Annotations annotations = Annotations.newBuilder().setName(name).build();
            attempt(kind.noun(), name, () -> {
                ContentValidator.check(kind, annotations, PLACEHOLDER, Driver.getDefaultInstance());
                new ContentWriter<>(kind, tx)
                        .create(Ids.random(), annotations, PLACEHOLDER, Driver.getDefaultInstance());
            });
        }
    }

    private static void updateNode(Transaction tx, MigratedNode migrated) {
        Node.Builder node = tx
                .nodes()
                .get(migrated.getId())
                .orElseThrow(() -> ControlErrors.notFound("node", migrated.getId()))
                .toBuilder();
        node.getSpecBuilder()
                .setAvailability(migrated.getAvailability())
                .getAnnotationsBuilder()
                .putAllLabels(migrated.getLabelsMap());
        tx.update(node.build());
    }

    /** An existing volume may record other data than the data that swarm mode uses. */
    private static void createVolume(Transaction tx, Volume volume) {
        if (tx.volumes().named(Names.of(volume)).isPresent()) {
            throw ControlErrors.nameConflict("volume", Names.of(volume));
        }
        VolumeOperations.add(tx, volume);
    }

    private void createService(Transaction tx, ServiceSpec spec) {
        ServiceValidator.check(spec);
        if (tx.services().named(spec.getAnnotations().getName()).isPresent()) {
            throw ControlErrors.nameConflict("service", spec.getAnnotations().getName());
        }
        ServiceSpec resolved = ServiceResolver.resolve(spec, ServiceSpec.getDefaultInstance(), tx);
        serviceWriter.check("", ServiceSpec.getDefaultInstance(), resolved, tx);
        Service created = serviceWriter.create(tx, Ids.random(), resolved, request.getBy());
        tx.update(created.toBuilder().setMigrated(true).build());
    }

    private static List<String> stacks(Stream<ServiceSpec> services) {
        return services.map(spec -> spec.getAnnotations().getLabelsMap().get(Stacks.LABEL))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private void recordRevision(Transaction tx, String stack) {
        Predicate<Annotations> isMember =
                annotations -> stack.equals(annotations.getLabelsMap().get(Stacks.LABEL));
        StackMembers members = new StackMembers(stack, tx);
        StackSpec.Builder spec = StackSpec.newBuilder();
        objects.getServicesList().stream()
                .filter(service -> isMember.test(service.getAnnotations()))
                .forEach(spec::addServices);
        objects.getNetworksList().stream()
                .filter(network -> isMember.test(network.getAnnotations()))
                .forEach(spec::addNetworks);
        objects.getVolumesList().stream()
                .map(Volume::getSpec)
                .filter(volume -> isMember.test(volume.getAnnotations()))
                .forEach(spec::addVolumes);
        for (StoredContent secret : used(members, ContentKind.SECRET)) {
            spec.addSecrets(SecretSpec.newBuilder()
                    .setAnnotations(secret.annotations())
                    .setData(secret.data())
                    .setTemplating(secret.templating()));
        }
        for (StoredContent config : used(members, ContentKind.CONFIG)) {
            spec.addConfigs(ConfigSpec.newBuilder()
                    .setAnnotations(config.annotations())
                    .setData(config.data())
                    .setTemplating(config.templating()));
        }
        StackSpec revision = new StackRevisionBuilder(members).build(spec.build());
        StackValidator.checkSize(stack, revision);
        Revisions.record(tx, stack, revision, request.getBy(), 0);
    }

    /** Returns the stack's secrets or configs that its services use, with their newest data. */
    private static <T extends Message> List<StoredContent> used(StackMembers members, ContentKind<T> kind) {
        ContentReader<T> contents = new ContentReader<>(kind, members.view());
        Set<String> usedIds = members.services().stream()
                .flatMap(service ->
                        contents.referencedVersionIds(service.getSpec().getTask()))
                .map(StoredContent::firstVersionId)
                .collect(Collectors.toSet());
        return members.contents(kind).stream()
                .filter(first -> usedIds.contains(first.id()))
                .map(first -> first.withData(contents.newest(first).data()))
                .toList();
    }
}
