package org.skep.shell.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.skep.shell.TestSession;

class ShellSessionTest {

    private final TestSession session = new TestSession();

    @Test
    void printsPromptWithoutTerminal() throws InterruptedException {
        ShellSession sent = session.session("y\n\nhunter2\n".getBytes(StandardCharsets.UTF_8));

        assertThat(sent.ask("Sure? [y/N] ")).isEqualTo("y");
        assertThat(sent.ask("Really? [y/N] ")).as("Enter means no").isEmpty();
        assertThat(sent.secret("Password: ")).isEqualTo("hunter2");
        assertThat(session.stderr()).isEqualTo("Sure? [y/N] Really? [y/N] ");
        assertThatThrownBy(() -> sent.ask("Sure? [y/N] ")).hasMessage("no input for 'Sure? [y/N] '");
    }
}
