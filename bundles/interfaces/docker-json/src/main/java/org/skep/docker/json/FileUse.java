package org.skep.docker.json;

import java.util.Map;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.FileTarget;
import org.skep.protocol.SecretReference;

/**
 * A reference to a secret or config, which a task receives as a file or as an environment variable.
 *
 * @param id the ID of the secret or config
 * @param name the name of the secret or config
 * @param file the name, owner and mode of the mounted file
 * @param env the variable that receives a secret; empty for a file
 */
public record FileUse(String id, String name, FileTarget file, String env) {

    private static final Shape<FileTarget, FileTarget.Builder> FILE = Shape.of(
                    FileTarget::newBuilder, FileTarget.Builder::build)
            .put("Name", Form.TEXT, FileTarget::getName, FileTarget.Builder::setName)
            .put("UID", Form.TEXT, FileTarget::getUid, FileTarget.Builder::setUid)
            .put("GID", Form.TEXT, FileTarget::getGid, FileTarget.Builder::setGid)
            .put("Mode", Form.SMALL, FileTarget::getMode, FileTarget.Builder::setMode);

    static FileUse of(SecretReference secret) {
        return new FileUse(secret.getSecretId(), secret.getSecretName(), secret.getFile(), secret.getEnv());
    }

    static FileUse of(ConfigReference config) {
        return new FileUse(config.getConfigId(), config.getConfigName(), config.getFile(), "");
    }

    SecretReference secret() {
        return SecretReference.newBuilder()
                .setSecretId(id)
                .setSecretName(name)
                .setFile(file)
                .setEnv(env)
                .build();
    }

    ConfigReference config() {
        return ConfigReference.newBuilder()
                .setConfigId(id)
                .setConfigName(name)
                .setFile(file)
                .build();
    }

    /**
     * Returns the JSON codec for a file reference.
     *
     * @param kind {@code Secret} or {@code Config}
     */
    static Form<FileUse> form(String kind) {
        return new Form<>(use -> use.json(kind), json -> read(json, kind));
    }

    private Map<String, Object> json(String kind) {
        return new Tree()
                .put("File", FILE.write(file))
                .put(kind + "ID", id)
                .put(kind + "Name", name)
                .some("Env", env)
                .build();
    }

    private static FileUse read(JsonValue json, String kind) {
        json.refuse("Runtime");
        if (kind.equals("Config")) {
            json.refuse("Env");
        }
        return new FileUse(
                json.get(kind + "ID").map(JsonValue::text).orElse(""),
                json.get(kind + "Name").map(JsonValue::text).orElse(""),
                json.get("File").map(FILE::read).orElse(FileTarget.getDefaultInstance()),
                json.get("Env").map(JsonValue::text).orElse(""));
    }
}
