package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Names;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Revisions;

/** Builds the revision of a partial deploy or a rollback, which leaves some of the stack's services unchanged. */
public record StackRevisionBuilder(StackMembers members) {

    /** Corrects the files of a rollback's target, which lack the services and updates from other clients. */
    StackSpec afterRollback(StackSpec target) {
        StackSpec.Builder files =
                target.toBuilder().clearServices().addAllServices(build(target).getServicesList());
        files.getServicesBuilderList()
                .forEach(file -> members.view()
                        .services()
                        .named(file.getAnnotations().getName())
                        .map(service -> ContentKind.withoutVersionIds(
                                StackObjects.withNetworkNames(service.getSpec(), members.view())))
                        .filter(restored -> StackObjects.settingsDiffer(file.build(), restored))
                        .ifPresent(restored -> file.clear().mergeFrom(restored)));
        return files.build();
    }

    /**
     * Adds the unchanged objects of the previous revision, so that a rollback to the new revision does not remove them.
     */
    public StackSpec build(StackSpec deployed) {
        StackSpec before = Revisions.of(members.view(), Revisions.ofStack(members.stack())).stream()
                .findFirst()
                .map(Revision::getStack)
                .orElse(StackSpec.getDefaultInstance());
        return deployed.toBuilder()
                .addAllServices(carriedOver(
                        before.getServicesList(),
                        deployed.getServicesList(),
                        ServiceSpec::getAnnotations,
                        names(members.services(), service -> service.getSpec().getAnnotations())))
                .addAllNetworks(carriedOver(
                        before.getNetworksList(),
                        deployed.getNetworksList(),
                        NetworkSpec::getAnnotations,
                        names(members.networks(), network -> network.getSpec().getAnnotations())))
                .addAllVolumes(carriedOver(
                        before.getVolumesList(),
                        deployed.getVolumesList(),
                        VolumeSpec::getAnnotations,
                        existingVolumes(before)))
                .addAllSecrets(carriedOver(
                        before.getSecretsList(),
                        deployed.getSecretsList(),
                        SecretSpec::getAnnotations,
                        names(used(ContentKind.SECRET), StoredContent::annotations)))
                .addAllConfigs(carriedOver(
                        before.getConfigsList(),
                        deployed.getConfigsList(),
                        ConfigSpec::getAnnotations,
                        names(used(ContentKind.CONFIG), StoredContent::annotations)))
                .build();
    }

    /**
     * Returns the stack's secrets or configs that services use. Unused objects accumulate if users choose a new name
     * for each change, and a rollback does not need them.
     */
    private <T extends Message> List<StoredContent> used(ContentKind<T> kind) {
        ContentReader<T> contents = new ContentReader<>(kind, members.view());
        return members.contents(kind).stream()
                .filter(content -> contents.candidates(content.name()).stream()
                        .flatMap(service ->
                                contents.referencedVersionIds(service.getSpec().getTask()))
                        .map(StoredContent::firstVersionId)
                        .anyMatch(content.id()::equals))
                .toList();
    }

    /** A stack can use a volume that existed before the stack, and therefore lacks the stack's label. */
    private Set<String> existingVolumes(StackSpec stack) {
        return stack.getVolumesList().stream()
                .flatMap(volume ->
                        members.view().volumes().named(volume.getAnnotations().getName()).stream())
                .map(Names::of)
                .collect(Collectors.toSet());
    }

    private static <T> Set<String> names(Collection<T> all, Function<T, Annotations> annotations) {
        return all.stream().map(object -> annotations.apply(object).getName()).collect(Collectors.toSet());
    }

    private static <S extends Message> List<S> carriedOver(
            List<S> before, List<S> deployed, Function<S, Annotations> annotations, Set<String> existingNames) {
        Set<String> deployedNames = names(deployed, annotations);
        return before.stream()
                .filter(spec -> existingNames.contains(annotations.apply(spec).getName())
                        && !deployedNames.contains(annotations.apply(spec).getName()))
                .toList();
    }
}
