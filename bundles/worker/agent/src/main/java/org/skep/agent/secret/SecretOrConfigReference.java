package org.skep.agent.secret;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.FileTarget;

/**
 * A task's reference to a secret or config.
 *
 * @param isSecret true for a secret, false for a config
 * @param id the ID of the secret or config, whose content never changes
 * @param env the variable that receives a secret; empty for a file
 */
record SecretOrConfigReference(boolean isSecret, String id, String name, FileTarget file, String env) {

    /** Lists the secrets that the container receives as environment variables. */
    static List<SecretOrConfigReference> variables(ContainerSpec container) {
        return container.getSecretsList().stream()
                .filter(ref -> !ref.getEnv().isEmpty())
                .map(ref -> new SecretOrConfigReference(
                        true, ref.getSecretId(), ref.getSecretName(), ref.getFile(), ref.getEnv()))
                .toList();
    }

    /** Lists the secrets, then the configs, that the container receives as files, in a stable order. */
    static List<SecretOrConfigReference> of(ContainerSpec container) {
        return Stream.concat(
                        container.getSecretsList().stream()
                                .filter(ref -> ref.hasFile() && ref.getEnv().isEmpty())
                                .map(ref -> new SecretOrConfigReference(
                                        true, ref.getSecretId(), ref.getSecretName(), ref.getFile(), "")),
                        container.getConfigsList().stream()
                                .filter(ref -> ref.hasFile())
                                .map(ref -> new SecretOrConfigReference(
                                        false, ref.getConfigId(), ref.getConfigName(), ref.getFile(), "")))
                .toList();
    }

    /** The absolute path of the file inside the task. */
    String target() {
        return Path.of(isSecret ? "/run/secrets" : "/")
                .resolve(file.getName())
                .normalize()
                .toString();
    }

    /** Returns the kind and name, for error messages. */
    @Override
    public String toString() {
        return (isSecret ? "secret " : "config ") + name;
    }
}
