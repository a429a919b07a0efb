package org.skep.shell.commands.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentUpdate;

/** Also covers secrets, which use the same code. */
class ConfigVersionsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession().file("new.conf", "new");

    @BeforeEach
    void setUp() {
        Config.Builder config = Config.newBuilder()
                .setId("config1")
                .setSpec(ConfigSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("app.conf")));
        config.getContentVersionBuilder().setNumber(3);
        control.configs.all.add(config.build());
        control.services.add(Fakes.service("web", 1));
        control.configs.result = ContentUpdate.newBuilder()
                .setNumber(4)
                .addServices(control.services.get(0).getId())
                .build();
        for (int number = 3; number > 0; number--) {
            control.configs.versions.add(Content.newBuilder()
                    .setNumber(number)
                    .setCreatedAt(Fakes.meta(3, 120).getCreatedAt())
                    .setSize(10 * number)
                    .setRollbackTo(number == 3 ? 1 : 0)
                    .build());
        }
    }

    @Test
    void updatesContent() {
        control.configs.conflicts = 1;

        CommandRunner.run(new ConfigUpdate(control), session, "--detach", "app.conf", "new.conf");

        assertThat(control.configs.calls).containsExactly("update config1 after 3: new");
        assertThat(session.stdout()).isEqualTo("app.conf updated to version 4\nupdating service web\n");
    }

    @Test
    void waitsForEachServiceAndReportsFailures() {
        Instant[] now = {Fakes.NOW};
        Service web = control.services.get(0);
        Service gone = Fakes.service("gone", 1).toBuilder().setId("gone").build();
        control.configs.result =
                control.configs.result.toBuilder().addServices(gone.getId()).build();
        control.following(
                () -> now[0] = now[0].plusSeconds(1),
                List.of(Fakes.serviceStatus(
                        Fakes.NOW, web, Fakes.failed(Fakes.task(web, 1, 1, TaskState.REJECTED), "no such image"))));

        Outcome outcome =
                CommandRunner.run(new ConfigUpdate(control, () -> now[0]), session, "-q", "app.conf", "new.conf");

        assertThat(CommandRunner.print(outcome).lines())
                .satisfiesExactly(
                        failure -> assertThat(failure).startsWith("Error: service web did not converge"),
                        failure -> assertThat(failure).isEqualTo("Error: no such service: gone"));
    }

    @Test
    void reportsUnchangedContent() {
        control.configs.result = ContentUpdate.newBuilder().setNumber(3).build();

        CommandRunner.run(new ConfigUpdate(control), session, "app.conf", "new.conf");

        assertThat(session.stdout()).isEqualTo("app.conf is unchanged at version 3\n");
    }

    @Test
    void rollsBackToEarlierVersion() {
        CommandRunner.run(new ConfigRollback(control), session, "-d", "app.conf");
        CommandRunner.run(new ConfigRollback(control), session, "-d", "--to", "1", "app.conf");

        assertThat(control.configs.calls)
                .containsExactly(
                        "rollback config1 after 3 to OptionalLong[2]", "rollback config1 after 3 to OptionalLong[1]");
        assertThatThrownBy(() -> CommandRunner.run(new ConfigRollback(control), session, "--to", "0", "app.conf"))
                .hasMessageContaining("'0' is not a version");
    }

    @Test
    void listsVersions() {
        assertThat(CommandRunner.print(CommandRunner.run(
                        new ConfigHistory(control, InstantSource.fixed(Fakes.NOW)), session, "app.conf")))
                .isEqualTo("""
                        VERSION  CREATED        SIZE  SERVICES  CHANGE
                        3        2 minutes ago  30B             rolled back to 1
                        2        2 minutes ago  20B
                        1        2 minutes ago  10B""");
    }
}
