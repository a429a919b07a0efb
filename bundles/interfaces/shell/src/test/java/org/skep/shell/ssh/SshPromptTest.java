package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ChannelShell;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.session.ClientSession;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Tests SSH sessions that have a terminal. */
class SshPromptTest extends SshServerSetup {

    @Test
    void runsCompletesAndExits() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setPtyType("xterm");
            channel.setPtyColumns(0);
            channel.setOut(out);
            channel.setRedirectErrorStream(true);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually(
                    "the prompt appears",
                    () -> out.toString(StandardCharsets.UTF_8).contains("swarm> "));
            var in = channel.getInvertedIn();
            in.write("node l\t\r".getBytes(StandardCharsets.UTF_8));
            in.flush();
            eventually(
                    "the table is printed",
                    () -> out.toString(StandardCharsets.UTF_8).contains("HOSTNAME"));
            in.write("service logs\r".getBytes(StandardCharsets.UTF_8));
            in.flush();
            eventually(
                    "the log lines arrive",
                    () -> out.toString(StandardCharsets.UTF_8).contains("line 2"));
            in.write(3);
            in.flush();
            eventually(
                    "the command is interrupted",
                    () -> out.toString(StandardCharsets.UTF_8).contains("Interrupted"));
            in.write(("echo " + "x".repeat(20_000) + "\r").getBytes(StandardCharsets.UTF_8));
            in.flush();
            eventually(
                    "the long line is rejected",
                    () -> out.toString(StandardCharsets.UTF_8).contains("too long to type"));
            in.write(("wc <<EOF\r" + ("y".repeat(47) + "\r").repeat(100) + "EOF\r").getBytes(StandardCharsets.UTF_8));
            in.flush();
            eventually(
                    "the here-document is counted",
                    () -> out.toString(StandardCharsets.UTF_8).contains("4800"));
            in.write("swarm join --token hunter2\r".getBytes(StandardCharsets.UTF_8));
            in.flush();
            eventually(
                    "the join command has run",
                    () -> out.toString(StandardCharsets.UTF_8).contains("joined"));
            in.write(4);
            in.flush();
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            assertThat(channel.getExitStatus()).isZero();
        }
        Path history = state.resolve("history/local");
        eventually("the history is saved", () -> Files.readString(history).contains("swarm join"));
        assertThat(Files.readString(history)).contains("swarm join --token ***").doesNotContain("hunter2");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
        assertThat(Files.readString(state.resolve("log/audit.log")))
                .contains("swarm join --token ***")
                .doesNotContain("hunter2");
    }

    @Test
    void mistypedLineIsRecalledOnlyInItsConnection() throws Exception {
        assertThat(typeAtPrompt("cho hunter2 | wc -c\r\u0010\u0001e\r"))
                .contains("unknown command")
                .containsPattern("\\D8\r");
        assertThat(typeAtPrompt("status\r")).contains("use 'overview'");
        assertThat(state.resolve("history/local")).hasContent("*** | wc *** # COMMAND_UNKNOWN\necho *** | wc -c");

        assertThat(typeAtPrompt("\u0010\r")).contains("the history has omitted").doesNotContain("hunter2");
        assertThat(state.resolve("log/audit.log")).content().doesNotContain("hunter2");
    }

    private String typeAtPrompt(String keys) throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the prompt appears", () -> text(out).contains("swarm>"));
            type(channel, keys + " exit\r");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            return text(out);
        }
    }

    @Test
    void programReceivesRawInput() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            type(channel, "program\r");
            eventually("the program runs", () -> text(out).contains("go\n"));
            assertThat(text(out)).as("output is passed through unchanged").doesNotContain("go\r\n");
            type(channel, "\u0003\ra\u0004");
            eventually("keys are passed through unchanged", () -> text(out).contains("[3][13][97][4]"));
            channel.sendWindowChange(100, 30);
            eventually("the program is notified of the resize", () -> text(out).contains("<100x30>"));
            type(channel, "q");
            type(channel, "echo back\r");
            eventually("the prompt is restored", () -> text(out).contains("back\r\n"));
            type(channel, "service logs\r");
            eventually("the program runs", () -> text(out).contains("line 2"));
            type(channel, "\u0003");
            eventually("the shell handles Ctrl-C again", () -> text(out).contains("Interrupted"));
            type(channel, "\u0004");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
        }
        assertThat(Files.readString(state.resolve("log/audit.log")))
                .contains("\"event\":\"program-start\",\"user\":\"local\"")
                .contains("\"what\":\"keys\"")
                .contains("\"command\":\"program\",\"result\":\"failed\",\"status\":42");
    }

    @Test
    void singleCommandReturnsProgramStatus() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelExec channel = session.createExecChannel("program")) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setUsePty(true);
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the program runs", () -> text(out).contains("go\n"));
            type(channel, "\u0003q");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            assertThat(text(out)).contains("[3]");
            assertThat(channel.getExitStatus()).isEqualTo(42);
        }
    }

    @Test
    void programEndsOnDisconnect() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelExec channel = session.createExecChannel("program")) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setUsePty(true);
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the program runs", () -> text(out).contains("go\n"));
        }
        eventually(
                "the program has ended",
                () -> Files.readString(state.resolve("log/audit.log")).contains("\"command\":\"program\""));
    }

    @Test
    void doesNotEchoSecrets() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            type(channel, "unlock\r");
            eventually("the command prompts", () -> text(out).endsWith("Enter key: "));
            type(channel, "SWMKEY-1-x\r");
            eventually("the command prints its result", () -> text(out).contains("a key of 10"));
            type(channel, "unlock\r");
            eventually("the command prompts", () -> text(out).endsWith("Enter key: "));
            type(channel, "hunter2\u0003history\r\u0004");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            assertThat(text(out)).contains("Interrupted").doesNotContain("SWMKEY", "hunter2");
        }
        assertThat(Files.readString(state.resolve("history/local")))
                .contains("unlock")
                .doesNotContain("SWMKEY", "hunter2");
    }

    @Test
    void readsStandardInputFromTheTerminal() throws Exception {
        commands.add(Role.ADMIN, PrintInput::new, "print");
        try (ClientSession session = login("local", localKey());
                ChannelShell channel = session.createShellChannel()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setPtyType("xterm");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);

            answer(channel, out, "print --hidden", "press Enter: ", "hunter2 'a\\b!\r", "HUNTER2 'A\\B!");
            answer(
                    channel,
                    out,
                    "print --hidden",
                    "press Enter: ",
                    "\u001b[200~hunter2\r\r\tb\r\u001b[201~\r",
                    "HUNTER2//\tB/");
            answer(channel, out, "print --hidden", "press Enter: ", "hunter2\r\r\tc\r", "HUNTER2//\tC/");
            assertThat(text(out)).doesNotContain("hunter2");
            answer(channel, out, "print", "Ctrl-D", "a:\r  'b\\\r\u0004", "A:/  'B\\/");
            answer(channel, out, "print", "Ctrl-D", "last\u0004", "LAST/");

            type(channel, "size --wrong -\rhunter2\r");
            eventually("the value is discarded", () -> text(out).contains("was discarded"));

            type(channel, "echo hunter2 | print --hidden\r\u0004");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            assertThat(text(out)).contains("[HUNTER2/]");
        }
        assertThat(Files.readString(state.resolve("history/local")) + Files.readString(state.resolve("log/audit.log")))
                .contains("print --hidden")
                .doesNotContain("hunter2");
    }

    private static void answer(
            ChannelShell channel, ByteArrayOutputStream out, String command, String prompt, String keys, String result)
            throws IOException {
        int start = text(out).length();
        type(channel, command + "\r");
        eventually("the command prompts", () -> text(out).indexOf(prompt, start) >= 0);
        type(channel, keys);
        eventually("the command prints " + result, () -> text(out).indexOf("[" + result + "]", start) >= 0);
    }

    @Command(name = "print", description = "Print the input in upper case")
    static final class PrintInput implements ShellCommand {
        @Option(names = "--hidden")
        private boolean hidden;

        @Override
        public Outcome run(Session session) {
            byte[] input = hidden ? session.readHidden("-", 100) : session.read("-", 100);
            String text = new String(input, StandardCharsets.UTF_8);
            return Outcome.text("[" + text.toUpperCase(Locale.ROOT).replace('\n', '/') + "]");
        }
    }

    @Test
    void doesNotEchoSecretsForSingleCommand() throws Exception {
        try (ClientSession session = login("local", localKey());
                ChannelExec channel = session.createExecChannel("unlock")) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            channel.setUsePty(true);
            channel.setPtyType("dumb");
            channel.setOut(out);
            channel.open().verify(60, TimeUnit.SECONDS);
            eventually("the command prompts", () -> text(out).contains("Enter key: "));
            type(channel, "SWMKEY-1-x\r");
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Duration.ofMinutes(1));
            assertThat(text(out)).contains("a key of 10").doesNotContain("SWMKEY");
            assertThat(channel.getExitStatus()).isZero();
        }
    }
}
