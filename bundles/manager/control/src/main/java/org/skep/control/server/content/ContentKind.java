package org.skep.control.server.content;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretReference;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.store.Kind;
import org.skep.store.Table;
import org.skep.store.View;

/**
 * Describes the differences between secrets and configs, so that one implementation handles both.
 *
 * @param maxBytes the maximum size of the data
 * @param directory the directory in the task for files with a relative path
 * @param readable whether users may read the data
 * @param read converts a secret or config to the common representation
 * @param write converts the common representation to a secret or config
 * @param references returns a container's references to objects of this kind
 * @param withReferences replaces those references
 */
public record ContentKind<T extends Message>(
        String noun,
        Kind kind,
        int maxBytes,
        String directory,
        boolean readable,
        Function<View, Table<T>> table,
        Function<T, StoredContent> read,
        Function<StoredContent, T> write,
        Function<ContainerSpec, List<ContentReference>> references,
        BiFunction<ContainerSpec, List<ContentReference>, ContainerSpec> withReferences) {

    public static final ContentKind<Secret> SECRET = new ContentKind<>(
            "secret",
            Kind.SECRET,
            511_999,
            "/run/secrets",
            false,
            View::secrets,
            secret -> new StoredContent(
                    secret.getId(),
                    secret.getMeta(),
                    secret.getSpec().getAnnotations(),
                    secret.getSpec().getData(),
                    secret.getSpec().getTemplating(),
                    secret.getContentVersion(),
                    secret.getInternal()),
            ContentKind::secret,
            container -> container.getSecretsList().stream()
                    .map(reference -> new ContentReference(
                            reference.getSecretId(),
                            reference.getSecretName(),
                            reference.getFile(),
                            reference.getEnv()))
                    .toList(),
            (container, references) -> container.toBuilder()
                    .clearSecrets()
                    .addAllSecrets(references.stream()
                            .map(reference -> SecretReference.newBuilder()
                                    .setSecretId(reference.id())
                                    .setSecretName(reference.name())
                                    .setEnv(reference.env())
                                    .setFile(reference.file())
                                    .build())
                            .toList())
                    .build());

    public static final ContentKind<Config> CONFIG = new ContentKind<>(
            "config",
            Kind.CONFIG,
            1_023_999,
            "/",
            true,
            View::configs,
            config -> new StoredContent(
                    config.getId(),
                    config.getMeta(),
                    config.getSpec().getAnnotations(),
                    config.getSpec().getData(),
                    config.getSpec().getTemplating(),
                    config.getContentVersion(),
                    false),
            ContentKind::config,
            container -> container.getConfigsList().stream()
                    .map(reference -> new ContentReference(
                            reference.getConfigId(), reference.getConfigName(), reference.getFile(), ""))
                    .toList(),
            (container, references) -> container.toBuilder()
                    .clearConfigs()
                    .addAllConfigs(references.stream()
                            .map(reference -> ConfigReference.newBuilder()
                                    .setConfigId(reference.id())
                                    .setConfigName(reference.name())
                                    .setFile(reference.file())
                                    .build())
                            .toList())
                    .build());

    public static final List<ContentKind<?>> ALL = List.of(SECRET, CONFIG);

    public List<ContentReference> references(ServiceSpec service) {
        return references.apply(service.getTask().getContainer());
    }

    /** @param versionId chooses the version of each reference; an empty ID stands for the newest version */
    public ServiceSpec withVersions(ServiceSpec service, Function<ContentReference, String> versionId) {
        List<ContentReference> changed = references(service).stream()
                .map(reference -> reference.withVersion(versionId.apply(reference), reference.name()))
                .toList();
        if (changed.equals(references(service))) {
            return service;
        }
        ServiceSpec.Builder spec = service.toBuilder();
        spec.getTaskBuilder()
                .setContainer(withReferences.apply(service.getTask().getContainer(), changed));
        return spec.build();
    }

    /** Like {@link #withVersions}, for secrets and configs. */
    public static ServiceSpec withAllVersions(
            ServiceSpec service, BiFunction<ContentKind<?>, ContentReference, String> versionId) {
        return CONFIG.withVersions(
                SECRET.withVersions(service, secret -> versionId.apply(SECRET, secret)),
                config -> versionId.apply(CONFIG, config));
    }

    /** Returns the specification with secrets and configs referenced by name only. */
    public static ServiceSpec withoutVersionIds(ServiceSpec service) {
        return withAllVersions(service, (kind, reference) -> "");
    }

    private static Secret secret(StoredContent content) {
        SecretSpec.Builder spec =
                SecretSpec.newBuilder().setAnnotations(content.annotations()).setData(content.data());
        if (isSet(content.templating())) {
            spec.setTemplating(content.templating());
        }
        Secret.Builder secret =
                Secret.newBuilder().setId(content.id()).setMeta(content.meta()).setSpec(spec);
        return content.version().equals(ContentVersion.getDefaultInstance())
                ? secret.build()
                : secret.setContentVersion(content.version()).build();
    }

    private static Config config(StoredContent content) {
        ConfigSpec.Builder spec =
                ConfigSpec.newBuilder().setAnnotations(content.annotations()).setData(content.data());
        if (isSet(content.templating())) {
            spec.setTemplating(content.templating());
        }
        Config.Builder config =
                Config.newBuilder().setId(content.id()).setMeta(content.meta()).setSpec(spec);
        return content.version().equals(ContentVersion.getDefaultInstance())
                ? config.build()
                : config.setContentVersion(content.version()).build();
    }

    private static boolean isSet(Driver templating) {
        return !templating.getName().isEmpty();
    }
}
