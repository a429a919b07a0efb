package org.skep.shell.commands.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;

class SecretCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession().file("-", "hush");

    @Test
    void createsListsInspectsAndRemoves() {
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SecretCreate(control), session, "-l", "a=b", "--template-driver", "golang", "key", "-")))
                .isEqualTo("secret1");
        assertThat(control.secrets.all.get(0).getSpec().getData().toStringUtf8())
                .isEqualTo("hush");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new SecretLs(control, InstantSource.fixed(Fakes.NOW)), session)))
                .isEqualTo("""
                        ID       NAME  DRIVER  CREATED        UPDATED
                        secret1  key           2 minutes ago  2 minutes ago""");
        assertThat(CommandRunner.print(CommandRunner.run(new SecretInspect(control), session, "--pretty", "key")))
                .isEqualTo("""
                        ID:                     secret1
                        Name:                   key
                        Labels:
                         - a=b
                        Driver:
                        Created at:             2026-11-20T11:58:00Z
                        Updated at:             2026-11-20T11:58:00Z""");
        assertThat(CommandRunner.print(CommandRunner.run(new SecretInspect(control), session, "key")))
                .contains("Name=key", "Templating={Name=golang}")
                .doesNotContain("Data", "hush", "aHVzaA");
        assertThat(CommandRunner.print(CommandRunner.run(new SecretRm(control), session, "key")))
                .isEqualTo("key");
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> CommandRunner.run(new SecretCreate(control), session, "--driver", "vault", "a"))
                .hasMessage("--driver isn't supported yet");
        assertThatThrownBy(() -> CommandRunner.run(new SecretCreate(control), session, "a"))
                .hasMessage("missing: FILE|-");
    }
}
