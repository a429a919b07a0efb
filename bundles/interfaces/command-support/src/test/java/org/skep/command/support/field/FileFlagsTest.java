package org.skep.command.support.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.FileTarget;
import org.skep.protocol.SecretReference;
import org.skep.protocol.ServiceSpec;

/** {@code --secret} and {@code --config}. */
class FileFlagsTest {

    private final FlagApplier lines = new FlagApplier();

    private static ConfigReference config(String id, String name, String target) {
        return ConfigReference.newBuilder()
                .setConfigId(id)
                .setConfigName(name)
                .setFile(FileTarget.newBuilder().setName(target))
                .build();
    }

    private static ServiceSpec with(ConfigReference... configs) {
        return FlagApplier.with(
                spec -> spec.getTaskBuilder().getContainerBuilder().addAllConfigs(java.util.List.of(configs)));
    }

    @Test
    void leavesOmittedFieldsUnset() {
        assertThat(lines.created("--secret", "key", "--secret", "src=key,mode=400", "img")
                        .getTask()
                        .getContainer()
                        .getSecretsList())
                .containsExactly(
                        SecretReference.newBuilder()
                                .setSecretName("key")
                                .setFile(FileTarget.getDefaultInstance())
                                .build(),
                        SecretReference.newBuilder()
                                .setSecretName("key")
                                .setFile(FileTarget.newBuilder().setMode(0400))
                                .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "target=/a                 | its source is missing",
                "source=a,mode=rw          | mode must be octal, such as 0440",
                "source=a,mode=0999        | mode must be octal, such as 0440",
                "source=a,uid=www          | uid must be a number",
                "source=a,owner=0          | 'owner' is not source, target, env, uid, gid or mode",
            })
    void rejectsInvalidValues(String value, String reason) {
        assertThatThrownBy(() -> lines.created("--config", value, "img"))
                .hasMessageContaining("--config")
                .hasMessageContaining(reason);
    }

    @Test
    void replacesConfigAtSameTarget() {
        ServiceSpec before = with(config("c1", "v1", "/etc/a"), config("c2", "other", "/b"));

        assertThat(lines.container(before, "--config-rm v1 --config-add source=v2,target=/etc/a")
                        .getConfigsList())
                .containsExactly(config("c2", "other", "/b"), config("", "v2", "/etc/a"));
        assertThat(lines.container(before, "--config-rm c1").getConfigsList())
                .containsExactly(config("c2", "other", "/b"));
        assertThat(lines.container(before, "--config-add source=other,target=/b")
                        .getConfigsList())
                .containsExactly(config("c1", "v1", "/etc/a"), config("", "other", "/b"));
    }

    @Test
    void distinguishesVersions() {
        assertThat(SpecChanges.between(with(config("c1", "a", "a")), with(config("c1.2", "a", "a"))))
                .containsExactly("config-add a (version 2)");
    }
}
