package org.skep.shell.commands.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.template.Template;

class ConfigCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession().file("-", "key = value\n");

    @Test
    void prettyOutputReplacesControlCharactersExceptInTheData() {
        CommandRunner.run(
                new ConfigCreate(control),
                session.file("motd", "\u001b[1mhi\n"),
                "-l",
                "a=\u001b[2J\nb",
                "motd",
                "motd");

        CommandRunner.run(new ConfigInspect(control), session, "--pretty", "motd");

        assertThat(session.stdout()).contains(" - a= [2J b\n").endsWith("Data:\n\u001b[1mhi\n");
    }

    @Test
    void createsListsInspectsAndRemoves() {
        assertThat(CommandRunner.print(
                        CommandRunner.run(new ConfigCreate(control), session, "-l", "a=b", "app.conf", "-")))
                .isEqualTo("config1");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new ConfigLs(control, InstantSource.fixed(Fakes.NOW)), session)))
                .isEqualTo("""
                        ID       NAME      CREATED        UPDATED
                        config1  app.conf  2 minutes ago  2 minutes ago""");
        CommandRunner.run(new ConfigInspect(control), session, "--pretty", "app.conf");
        assertThat(session.stdout()).isEqualTo("""
                        ID:                     config1
                        Name:                   app.conf
                        Labels:
                         - a=b
                        Created at:             2026-11-20T11:58:00Z
                        Updated at:             2026-11-20T11:58:00Z
                        Data:
                        key = value
                        """);
        assertThat(CommandRunner.print(CommandRunner.run(new ConfigInspect(control), session, "app.conf")))
                .contains("Data=a2V5ID0gdmFsdWUK");
        Outcome.Objects found = (Outcome.Objects) CommandRunner.run(new ConfigInspect(control), session, "app.conf");
        assertThat(Template.parse("{{printf \"%s\" .Spec.Data}}")
                        .render(found.objects().get(0)))
                .isEqualTo("key = value\n");
        assertThat(CommandRunner.print(CommandRunner.run(new ConfigRm(control), session, "app.conf")))
                .isEqualTo("app.conf");
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> CommandRunner.run(new ConfigCreate(control), session, "a", "gone"))
                .hasMessage("no such file: gone");
        assertThatThrownBy(() -> CommandRunner.run(new ConfigCreate(control), session, "a"))
                .hasMessageContaining("FILE|-");
    }
}
