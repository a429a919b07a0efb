package org.skep.docker.json;

import java.util.List;
import java.util.Map;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Meta;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;

/** Converts configs and secrets to and from Docker API JSON. */
public final class ContentTree {

    private static final Shape<ConfigSpec, ConfigSpec.Builder> CONFIG_SPEC = Shape.of(
                    ConfigSpec::newBuilder, ConfigSpec.Builder::build)
            .withAnnotations(ConfigSpec::getAnnotations, ConfigSpec.Builder::getAnnotationsBuilder)
            .putIfPresent(
                    "Templating",
                    Form.DRIVER,
                    spec -> !spec.getTemplating().getName().isEmpty(),
                    ConfigSpec::getTemplating,
                    ConfigSpec.Builder::setTemplating)
            .put("Data", Form.BYTES, ConfigSpec::getData, ConfigSpec.Builder::setData);
    private static final Shape<SecretSpec, SecretSpec.Builder> SECRET_SPEC = Shape.of(
                    SecretSpec::newBuilder, SecretSpec.Builder::build)
            .withAnnotations(SecretSpec::getAnnotations, SecretSpec.Builder::getAnnotationsBuilder)
            .putIfPresent(
                    "Templating",
                    Form.DRIVER,
                    spec -> !spec.getTemplating().getName().isEmpty(),
                    SecretSpec::getTemplating,
                    SecretSpec.Builder::setTemplating)
            .requestOnly("Data", Form.BYTES, SecretSpec.Builder::setData)
            .unsupported("Driver");

    private ContentTree() {}

    public static Map<String, Object> of(Config config) {
        return object(
                config.getId(), config.getMeta(), config.getContentVersion(), CONFIG_SPEC.write(config.getSpec()));
    }

    /** The output omits the secret's data. */
    public static Map<String, Object> of(Secret secret) {
        return object(
                secret.getId(), secret.getMeta(), secret.getContentVersion(), SECRET_SPEC.write(secret.getSpec()));
    }

    /** Parses the spec of a new config. */
    public static ConfigSpec config(JsonValue json) {
        return CONFIG_SPEC.read(json);
    }

    /** Parses an update to a config that the client has read. */
    public static ConfigSpec config(JsonValue json, ConfigSpec current) {
        return SpecMerger.merge(
                current, List.of(CONFIG_SPEC.read(JsonValue.of(CONFIG_SPEC.write(current)))), CONFIG_SPEC.read(json));
    }

    /** Parses the spec of a new secret. */
    public static SecretSpec secret(JsonValue json) {
        return SECRET_SPEC.read(json);
    }

    /** Parses an update to a secret that the client has read without its data. */
    public static SecretSpec secret(JsonValue json, SecretSpec current) {
        return SpecMerger.merge(
                current, List.of(SECRET_SPEC.read(JsonValue.of(SECRET_SPEC.write(current)))), SECRET_SPEC.read(json));
    }

    private static Map<String, Object> object(String id, Meta meta, ContentVersion version, Map<String, Object> spec) {
        // Tree.some omits a field that is zero.
        return Tree.object(id, meta)
                .some("ContentVersion", version.getNumber())
                .put("Spec", spec)
                .build();
    }
}
