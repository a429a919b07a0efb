package org.skep.shell.commands.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import picocli.CommandLine.ParameterException;

/** {@code login} and {@code logout}. */
class RegistryCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @Test
    void loginPromptsForPasswordAndStoresCredentials() {
        control.registries.verifiesCredentials = true;
        session.typing("top\"secret");
        assertThat(CommandRunner.print(CommandRunner.run(
                        new LoginCommand(control), session, "-u", "anna", "https://example.com:5000/v1/")))
                .isEqualTo("Login Succeeded");
        assertThat(control.registries.logins)
                .containsEntry(
                        "example.com:5000",
                        "{\"username\":\"anna\",\"password\":\"top\\\"secret\",\"serveraddress\":\"example.com:5000\"}");
        assertThat(session.stderr()).isEmpty();
    }

    @Test
    void loginPromptsForUserOnlyOnTerminal() {
        session.typing("anna");
        assertThatThrownBy(() -> CommandRunner.run(new LoginCommand(control), session, "example.com"))
                .isInstanceOf(ParameterException.class)
                .hasMessage("missing: --username");
        session.screen(80, 24);
        assertThatThrownBy(() -> CommandRunner.run(new LoginCommand(control), session, "--password-stdin"))
                .isInstanceOf(ParameterException.class);
        CommandRunner.run(new LoginCommand(control), session, "example.com");
        assertThat(control.registries.logins.get("example.com")).contains("\"username\":\"anna\"");
    }

    @Test
    void loginWarnsIfNotVerified() {
        session.file("-", "pw\n");
        CommandRunner.run(new LoginCommand(control), session, "-u", "anna", "--password-stdin");
        assertThat(control.registries.logins)
                .containsEntry("default", "{\"username\":\"anna\",\"password\":\"pw\",\"serveraddress\":\"\"}");
        assertThat(session.stderr()).contains("was not verified");
    }

    @Test
    void loginDoesNotStoreRejectedCredentials() {
        control.registries.failure =
                Optional.of(SkepException.user("LOGIN_REFUSED", "the registry refuses the login", ""));
        session.typing("wrong");
        assertThatThrownBy(() -> CommandRunner.run(new LoginCommand(control), session, "-u", "anna", "example.com"))
                .hasMessage("the registry refuses the login");
        assertThat(control.registries.logins).isEmpty();
    }

    @Test
    void loginRejectsPasswordFlag() {
        assertThatThrownBy(() -> CommandRunner.run(new LoginCommand(control), session, "-u", "anna", "-p", "hidden"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("--password is not accepted")
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({"a b", "-x-", "ex_ample.com", "example.com:port"})
    void loginRejectsInvalidRegistry(String server) {
        assertThatThrownBy(() -> CommandRunner.run(new LoginCommand(control), session, "-u", "anna", "--", server))
                .isInstanceOf(SkepException.class)
                .hasMessage("\"" + server + "\" is not a valid registry");
    }

    @Test
    void logoutRemovesCredentials() {
        control.registries.logins.put("example.com", "{}");
        assertThat(CommandRunner.print(CommandRunner.run(new LogoutCommand(control), session, "example.com")))
                .isEqualTo("Removed the login to example.com");
        assertThatThrownBy(() -> CommandRunner.run(new LogoutCommand(control), session, "example.com"))
                .hasMessage("the swarm is not logged in to example.com");
    }
}
