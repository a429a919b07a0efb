package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.sshd.client.channel.ChannelShell;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.session.ClientSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sends scripts to the shell in each way that a client can use. */
@Tag("slow")
class SshScriptTest extends SshServerSetup {

    private static final String FAILING = "lines <<EOF\n\techo x\nEOF\nnode inspect nobody\nwords last\n";

    @BeforeEach
    void addCommands() {
        commands.add(Role.VIEWER, Words::new, "words");
        commands.add(Role.VIEWER, InputLines::new, "lines");
    }

    @Test
    @Tag("seeded")
    void splitsAndQuotesLikeDash() throws Exception {
        try (ClientSession session = login("local", localKey())) {
            for (int seed = 0; seed < Integer.getInteger("skep.sequences", 20); seed++) {
                String script = new ScriptGenerator(new Random(seed)).script();
                Path file = Files.writeString(state.resolve("script"), script);
                String expected = runWithDash(file);
                Map<String, Callable<Integer>> ways = Map.of(
                        "command", () -> exec(session, script).status(),
                        "command with CRLF",
                                () -> exec(session, script.replace("\n", "\r\n"))
                                        .status(),
                        "file", () -> exec(session, "source " + file).status(),
                        "standard input",
                                () -> exec(session, "source -", input(script)).status(),
                        "terminal", () -> sendToTerminal(session, script),
                        "prompt", () -> sendToTerminal(session, script.replace('\n', '\r') + "exit\r"));
                for (Map.Entry<String, Callable<Integer>> way : ways.entrySet()) {
                    commands.calls.clear();
                    String description = "seed " + seed + ", " + way.getKey() + ":\n" + script;
                    assertThat(way.getValue().call()).as(description).isZero();
                    assertThat(String.join("", commands.calls)).as(description).isEqualTo(expected);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void fileOnATerminalKeepsTabsAndStopsAtAFailure(String lineEnd) throws Exception {
        try (ClientSession session = login("local", localKey())) {
            assertThat(sendToTerminal(session, FAILING.replace("\n", lineEnd))).isOne();
            assertThat(commands.calls).containsExactly("\techo x\n");
        }
    }

    @Test
    void unfinishedLineOnATerminalIsAFailure() throws Exception {
        try (ClientSession session = login("local", localKey())) {
            assertThat(sendToTerminal(session, "words a")).isOne();
            assertThat(commands.calls).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void programCanWaitForAResultBeforeItsNextCommand(boolean terminal) throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            channel.setUsePty(terminal);
            open(channel);
            type(channel, "words first\n");
            eventually("the first command has run", () -> !commands.calls.isEmpty());
            type(channel, FAILING + "exit\n");
            assertThat(awaitStatus(channel)).isOne();
            assertThat(commands.calls).startsWith("[first]", "\techo x\n");
        }
    }

    private static int sendToTerminal(ClientSession session, String script) throws IOException {
        try (ChannelShell channel = session.createShellChannel()) {
            channel.setIn(input(script));
            open(channel);
            return awaitStatus(channel);
        }
    }

    private static void open(ChannelShell channel) throws IOException {
        channel.setPtyType("xterm");
        channel.setOut(new ByteArrayOutputStream());
        channel.setRedirectErrorStream(true);
        channel.open().verify(Duration.ofMinutes(1));
    }

    private static int awaitStatus(ChannelShell channel) {
        channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
        return channel.getExitStatus();
    }

    private static String runWithDash(Path file) throws IOException, InterruptedException {
        Path dash = Path.of("/bin/dash");
        Process process = new ProcessBuilder(
                        Files.exists(dash) ? dash.toString() : "/bin/sh",
                        "-c",
                        "words() { printf '[%s]' \"$@\"; }; lines() { cat; }; . \"$0\"",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Command(name = "words")
    final class Words implements ShellCommand {
        @Parameters
        private List<String> words = List.of();

        @Override
        public Outcome run(Session session) {
            words.forEach(word -> commands.calls.add("[" + word + "]"));
            return Outcome.done();
        }
    }

    @Command(name = "lines")
    final class InputLines implements ShellCommand {
        @Override
        public Outcome run(Session session) {
            commands.calls.add(new String(session.read("-", 10_000), StandardCharsets.UTF_8));
            return Outcome.done();
        }
    }
}
