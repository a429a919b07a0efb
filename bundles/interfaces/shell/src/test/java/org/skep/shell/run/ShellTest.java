package org.skep.shell.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScope;
import org.skep.shell.TestSession;
import org.skep.shell.TestSession.Result;
import org.skep.shell.budget.MemoryBudget;
import picocli.CommandLine.Command;

@Timeout(60)
class ShellTest {

    private final TestSession session = new TestSession();

    private static Result result(int status, String out, String err) {
        return new Result(status, out, err);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "node lss => unknown command: node lss (did you mean 'node ls'?)",
                "nod ls => unknown command: nod (did you mean 'node ls'?)",
                "servce create x => unknown command: servce (did you mean 'service create'?)",
                "hepl => unknown command: hepl (did you mean 'help'?)",
                "frobnicate => unknown command: frobnicate (see 'help')",
                "docker frobnicate => unknown command: frobnicate (see 'help')",
                "service create --nmae x img => unknown flag: --nmae (did you mean '--name'?)",
                "service create --frob img => unknown flag: --frob (see 'service create --help')",
                "service create => missing: IMAGE (see 'service create --help')",
                "service create --name => the flag --name needs a value (see 'service create --help')",
                "node ls '\u2013quiet' => unexpected argument: \u2013quiet (see 'node ls --help') (it starts with a typographic dash: type --quiet)",
                "node ls extra => unexpected argument: extra (see 'node ls --help')",
                "node ls | node ls => 'node ls' reads a pipe only from echo (grep, head, sort, tail and wc read any pipe)",
                "node ls | grep -E ( => '(' is not a regular expression: Unclosed group",
                "node ls 'x => a closing ' is missing",
                "node ls --format {{.Name => invalid template: '{{' without '}}'",
                "node ls --format {{uper .ID}} => invalid template: there is no function 'uper' (did you mean 'upper'?)",
                "service create --name web --image nginx => unknown flag: --image: IMAGE is a positional argument, which follows the flags (see 'service create --help')",
                "node frob => unknown command: node frob (see 'help node')",
                "ps => unknown command: ps ('service ps SERVICE' lists the tasks of a service, 'node ps' those of a node)",
                "docker images => unknown command: images (use 'docker' on the host)",
                "service restart web => unknown command: service restart (use 'service update --force SERVICE' to replace a service's tasks)",
                "service create --mode bogus img => 'bogus' is not a value of --mode (it takes replicated, global) (see 'service create --help')",
            })
    void usageErrorsPrintOneLineAndExitTwo(String line, String message) throws InterruptedException {
        assertThat(session.run(line)).isEqualTo(result(2, "", "Error: " + message + "\n"));
    }

    @Test
    void reportsMissingRoleBeforeStackLimit() throws Exception {
        TestSession viewer = new TestSession().as(Role.VIEWER);
        Shell limited =
                new Shell(viewer.commands, event -> {}, new MemoryBudget(), name -> new StackScope(List.of("shop*")));

        limited.run("node promote alpha; node ls", viewer.session(new byte[0]));

        assertThat(viewer.stderr())
                .contains("'node promote' needs the role admin", "cannot run 'node ls': you are limited to the stacks");
    }

    @Test
    void invalidValueErrorNamesFlag() throws InterruptedException {
        Result number = session.run("service create --replicas many img");
        assertThat(number.status()).isEqualTo(2);
        assertThat(number.err()).contains("--replicas").contains("many").hasLineCount(1);
        Result mode = session.run("service create --mode bogus img");
        assertThat(mode.status()).isEqualTo(2);
        assertThat(mode.err())
                .contains("--mode")
                .contains("bogus")
                .contains("replicated")
                .hasLineCount(1);
        Result huge = session.run("service create --replicas 99999999999999999999 img");
        assertThat(huge.status()).isEqualTo(2);
        assertThat(huge.err()).hasLineCount(1);
    }

    @Test
    void optionsFirstPassesRemainingArguments() throws InterruptedException {
        session.run("service create --name web -d=false img sh -c 'echo hi' --name other");
        session.run("swarmctl service create -d --mode global img");
        assertThat(session.commands.calls)
                .containsExactly(
                        "create web 1 replicated false img [sh, -c, echo hi, --name, other]",
                        "create  1 global true img []");
    }

    @Test
    void doesNotExpandAtFiles() throws InterruptedException {
        session.run("service create @/etc/passwd");
        assertThat(session.commands.calls).containsExactly("create  1 replicated false @/etc/passwd []");
    }

    @Test
    void reportsPartialFailures() throws InterruptedException {
        Result result = session.run("node inspect --format '{{.ID}}' alpha nobody beta nothing");
        assertThat(result)
                .isEqualTo(
                        result(
                                1,
                                "n1\nn2\n",
                                "Error: node nobody not found (see 'node ls')\nError: node nothing not found (see 'node ls')\n"));
    }

    @Test
    void internalErrorPrintsOneLine() throws InterruptedException {
        Result result = session.run("boom");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).hasLineCount(1).contains("IllegalStateException");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "echo a; echo b => 0 a,b",
                "echo a && echo b => 0 a,b",
                "nope && echo b => 2",
                "nope || echo b => 0 b",
                "nope; echo b => 0 b",
                "echo a || echo b && echo c => 0 a,c",
                "node ls -q | grep n2 => 0 n2",
                "node ls -q | grep nothing => 1",
                "node ls -q | grep nothing | wc -l => 0 0",
                "echo true | grep -i true => 0 true",
                "echo true | grep -i=false -c TRUE => 1 0",
                "node ls -q --format '{{.Hostname}}=0' | head -n 1 => 0 alpha=0",
                "node inspect nobody | grep x => 1",
                "node ls -q | grep -v n2 => 0 n1",
                "node ls | grep -ic ALPHA => 0 1",
                "node ls -q | grep -n n => 0 1:n1,2:n2",
                "node ls -q | grep -E 'n(1|2)$' | wc -l => 0 2",
                "node ls -q | grep 'n1\\|n2' | wc -l => 0 2",
                "node ls -q | grep 'n1|n2' => 1",
                "$ docker node ls -q => 0 n1,n2",
                "swarm> sudo docker node ls -q => 0 n1,n2",
                "node ls -q | sort -r | head -1 => 0 n2",
                "node ls -q | tail -1 => 0 n2",
                "node ls -q | grep -1 n1 => 0 n1,n2",
                "echo x-1 | grep -- -1 => 0 x-1",
                "node ls -q | tail -n +2 => 0 n2",
                "node ls -q | head -n -1 => 0 n1",
                "node ls -q | wc => 0 2 2 6",
                "help | grep -c promote => 0 1",
                "exit; echo never => 0",
            })
    void runsOperatorsAndPipes(String line, String expected) throws InterruptedException {
        Result result = session.run(line);
        assertThat((result.status() + " " + result.out().strip().replace('\n', ',')).strip())
                .isEqualTo(expected);
    }

    @Test
    void filtersReadStandardInput() throws InterruptedException {
        byte[] input = "10\n9\nbanana\n9\n".getBytes(StandardCharsets.UTF_8);
        assertThat(session.run("sort -n", input).out()).isEqualTo("banana\n9\n9\n10\n");
        assertThat(session.run("sort -u | wc -l", input).out()).isEqualTo("3\n");
        assertThat(session.run("grep -m 1 -A 1 9", input).out()).isEqualTo("9\nbanana\n");
        byte[] table = "a  x 10\nb y 9\n c z\nd x 9\n".getBytes(StandardCharsets.UTF_8);
        assertThat(session.run("sort -n -k 3", table).out()).isEqualTo(" c z\nb y 9\nd x 9\na  x 10\n");
        assertThat(session.run("sort -r -k 2 -u", table).out()).isEqualTo(" c z\nb y 9\nd x 9\na  x 10\n");
    }

    @Test
    void headStopsEndlessCommand() throws InterruptedException {
        assertThat(session.run("service logs | head -2")).isEqualTo(result(0, "line 1\nline 2\n", ""));
        assertThat(session.run("service logs | grep -m 1 '3$'")).isEqualTo(result(0, "line 3\n", ""));
        assertThat(session.commands.calls).containsExactly("logs ended", "logs ended");
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void headDoesNotStopScript() throws InterruptedException {
        byte[] script = "echo a\necho b\nask\nnode promote alpha\n".getBytes(StandardCharsets.UTF_8);
        session.commands.add(Role.VIEWER, () -> new BlockedRequest(() -> {}), "ask");

        assertThat(session.run("source - | head -1", script)).isEqualTo(result(0, "a\n", ""));

        assertThat(session.commands.calls).containsExactly("promote [alpha]");
    }

    @Test
    void requestInterruptedByHeadIsNotAnError() throws InterruptedException {
        session.commands.add(Role.VIEWER, () -> new BlockedRequest(() -> {}), "ask");

        assertThat(session.run("ask | head -1 && echo b")).isEqualTo(result(0, "asking\nb\n", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ask || node promote alpha", "ask; node promote alpha", "watch -c 2 'ask; node promote alpha'"})
    void skipsRestOfLineAfterInterruptedRequest(String line) {
        session.commands.add(Role.VIEWER, () -> new BlockedRequest(Thread.currentThread()::interrupt), "ask");

        assertThatThrownBy(() -> session.run(line))
                .isInstanceOf(InterruptedException.class)
                .hasMessage("interrupted while asking");
        assertThatThrownBy(() -> session.run("source --keep-going -", line.getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(InterruptedException.class);

        assertThat(session.commands.calls).isEmpty();
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void skipsRestOfLineIfCommandIgnoredInterrupt() {
        session.commands.add(Role.VIEWER, () -> new IgnoresInterrupt(), "deaf");

        assertThatThrownBy(() -> session.run("deaf; node promote alpha")).isInstanceOf(InterruptedException.class);

        assertThat(session.commands.calls).isEmpty();
    }

    @Test
    void skipsRemainingObjectsAfterInterrupt() {
        session.commands.add(Role.VIEWER, () -> new MultiObjectCommand(session.commands.calls), "several");

        assertThatThrownBy(() -> session.run("several; node promote alpha")).isInstanceOf(InterruptedException.class);

        assertThat(session.commands.calls).containsExactly("a");
    }

    /** Is interrupted while it handles the first of two objects. */
    @Command(name = "several")
    private record MultiObjectCommand(List<String> calls) implements ShellCommand {
        @Override
        public Outcome run(Session session) {
            return Outcome.each(List.of("a", "b"), name -> {
                calls.add(name);
                Thread.currentThread().interrupt();
                throw SkepException.state("INTERRUPTED", "interrupted while asking", "");
            });
        }
    }

    /** Waits for a leader that never responds. As with the Control API, an interrupt becomes an error. */
    @Command(name = "ask")
    private record BlockedRequest(Runnable meanwhile) implements ShellCommand {
        @Override
        public Outcome run(Session session) {
            session.out().print("asking\n");
            session.out().flush();
            meanwhile.run();
            if (Thread.currentThread().isInterrupted()) {
                throw SkepException.state("INTERRUPTED", "interrupted while asking", "");
            }
            return Outcome.done();
        }
    }

    /** Succeeds although it was interrupted. */
    @Command(name = "deaf")
    private static final class IgnoresInterrupt implements ShellCommand {
        @Override
        public Outcome run(Session session) {
            Thread.currentThread().interrupt();
            return Outcome.done();
        }
    }

    @Test
    void limitsRegexRunTime() throws InterruptedException {
        String line = "echo " + "a".repeat(300) + " | grep -Ex '(a*)(a*)(a*)(a*)(a*)(a*)x'";
        Result result = session.run(line);
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("takes too long").hasLineCount(1);

        byte[] once = ("ab" + "a".repeat(60_000) + "\n").getBytes(StandardCharsets.UTF_8);
        assertThat(session.run("grep -o 'a[^b]*b'", once).err()).contains("takes too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sort", "tail -n 1000000", "head -n -1000000", "grep -B 1000000 x"})
    @Tag("slow")
    void limitsFilterMemory(String filter) throws InterruptedException {
        byte[] input = ("y".repeat(1023) + "\n").repeat(33 << 10).getBytes(StandardCharsets.UTF_8);
        var result = session.run(filter, input);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("needs more than the 64MiB that the heap of");
    }

    @Test
    void interruptionEndsTheWholeLine() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> session.run("service logs; echo never")).isInstanceOf(InterruptedException.class);
        assertThat(session.auditEvents)
                .singleElement()
                .satisfies(event -> assertThat(event.fields()).containsEntry("result", "interrupted"));
    }

    @Test
    void rolesAreCheckedAndShown() throws InterruptedException {
        session.as(Role.VIEWER);
        assertThat(session.run("node promote alpha"))
                .isEqualTo(result(1, "", "Error: 'node promote' needs the role admin (anna is viewer)\n"));
        assertThat(session.run("node promote --help").status()).isEqualTo(1);
        assertThat(session.run("watch -c 1 node promote alpha").status()).isEqualTo(1);
        assertThat(session.run("help").out()).contains("node ls").doesNotContain("node promote");
        assertThat(session.run("node promot x").err()).doesNotContain("promote'");
        assertThat(session.commands.calls).isEmpty();
    }

    @Test
    void showsHelpForGroupsAndCommands() throws InterruptedException {
        assertThat(session.run("help node").out()).contains("node inspect   Show nodes in full");
        assertThat(session.run("node").out()).isEqualTo(session.run("help node").out());
        assertThat(session.run("node --help").out())
                .isEqualTo(session.run("help node").out());
        assertThat(session.run("help node ls").out()).startsWith("Usage: node ls [OPTIONS]");
        assertThat(session.run("node ls --help")).isEqualTo(session.run("help node ls"));
        assertThat(session.run("node ls -h")).isEqualTo(session.run("help node ls"));
        assertThat(session.run("node ls --help | head -1").out()).isEqualTo("Usage: node ls [OPTIONS]\n");
        assertThat(session.run("node --help | grep inspect | wc -l").out()).isEqualTo("1\n");
        assertThat(session.run("node ls | grep --help").out()).startsWith("Usage: grep");
        assertThat(session.run("grep --help").out()).startsWith("Usage: grep");
        assertThat(session.run("help nod").status()).isEqualTo(2);
    }

    @Test
    void bareDockerPrintsHelp() throws InterruptedException {
        Result help = session.run("help");
        for (String line :
                List.of("docker", "docker --help", "swarmctl --help", "docker help", "help docker", "--help")) {
            assertThat(session.run(line)).as(line).isEqualTo(help);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "help service", "service create --help"})
    void helpFitsTheTerminal(String line) throws InterruptedException {
        String wide = session.on(new SmallScreen(100, 1000)).run(line).out();
        String narrow = session.on(new SmallScreen(60, 1000)).run(line).out();

        assertThat(wide.lines()).allMatch(text -> text.length() <= 100);
        assertThat(narrow.lines().filter(text -> !text.contains("for details"))).allMatch(text -> text.length() <= 60);
        assertThat(narrow.split("\\s+")).as("no word is broken").isEqualTo(wide.split("\\s+"));
    }

    @Test
    void helpOnATerminalIsGroupedByTask() throws InterruptedException {
        session.on(new SmallScreen(80, 1000));

        assertThat(session.run("?").out())
                .containsPattern("Manage hosts +swarm, node\n")
                .containsPattern("Other +boom, ")
                .doesNotContain("node ls");
        assertThat(session.run("help --all").out()).contains("node ls");
    }

    @Test
    void bundleCommandOverridesHint() throws InterruptedException {
        session.commands.add(Role.VIEWER, Late::new, "ps");
        assertThat(session.run("docker ps").out()).isEqualTo("better than never\n");
    }

    @Test
    void watchRepeats() throws InterruptedException {
        assertThat(session.run("watch -n 0.1 -c 2 echo 'a b'").out()).isEqualTo("a b\na b\n");
        assertThat(session.run("watch -c 1 'node ls -q | grep n2'").out()).isEqualTo("n2\n");
        assertThat(session.run("watch -n 0 echo").status()).isEqualTo(1);
        assertThat(session.run("watch -n 0.1 'echo a; exit'").out()).isEqualTo("a\n");
    }

    @Test
    void watchDrawsOnATerminal() throws InterruptedException {
        session.on(new SmallScreen(40, 5));
        String drawn = session.run("watch -c 1 node ls").out();
        assertThat(drawn)
                .startsWith("\u001b[H\u001b[2JEvery 2.0s: node ls")
                .contains("ID")
                .contains("n1");
        assertThat(drawn.lines().map(line -> line.replaceAll("\u001b\\[[0-9;]*[A-Z]", "")))
                .allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(40));
    }

    private record SmallScreen(int width, int height) implements Session.Screen {
        @Override
        public boolean colour() {
            return false;
        }

        @Override
        public Session.Keys raw(Runnable resized) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void repaintsLiveOutput() throws InterruptedException {
        assertThat(session.run("top -n 2").out()).isEqualTo("look 1\nlook 2\n");
        assertThat(session.run("top | head -n 3").out()).isEqualTo("look 1\nlook 2\nlook 3\n");
        session.on(new SmallScreen(40, 5));
        assertThat(session.run("top -n 2").out()).isEqualTo("\u001b[H\u001b[2Jlook 1\n\u001b[H\u001b[2Jlook 2\n");
    }

    @Test
    void scriptsStopAtTheFirstFailure() throws InterruptedException {
        byte[] script = "# first\necho a\n\nnode inspect \\\n  nobody\necho b\n".getBytes(StandardCharsets.UTF_8);
        Result stopped = session.run("source -", script);
        assertThat(stopped.status()).isEqualTo(1);
        assertThat(stopped.out()).isEqualTo("a\n");
        assertThat(stopped.err()).endsWith("line 4 failed with exit status 1; stopped there\n");

        Result went = session.run("source --keep-going -e -", script);
        assertThat(went.status()).isEqualTo(1);
        assertThat(went.out()).contains("swarm> echo b\nb\n");
    }

    @Test
    void warnsIfScriptRunsWithoutSyntaxCheck() throws InterruptedException {
        byte[] script = ("echo a\nexit\n" + "#\n".repeat(5 << 20)).getBytes(StandardCharsets.UTF_8);

        Result result = session.run("source -", script);

        assertThat(result.out()).isEqualTo("a\n");
        assertThat(result.err()).contains("without a syntax check");
    }

    @Test
    void rejectsRecursiveScript(@TempDir Path directory) throws Exception {
        Path script = directory.resolve("a.skep");
        Files.writeString(script, "echo a\nsource " + script + "\n");

        Result result = session.run("source " + script);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).isEqualTo("a\n".repeat(16));
        assertThat(result.err()).startsWith("Error: " + script + " would exceed the limit of 16 nested files");
        assertThat(session.run("source -", "echo b\n".getBytes(StandardCharsets.UTF_8))
                        .out())
                .isEqualTo("b\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFecho a\r\necho \\\r\n b\r\n",
                "echo a\n\uFEFF# joined\n\uFEFFecho b",
                "\uFEFFecho a\recho b\r"
            })
    void runsScriptsInCommonEncodings(String script) throws InterruptedException {
        for (String charset : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            String marked = charset.equals("UTF-8") || script.startsWith("\uFEFF") ? script : "\uFEFF" + script;
            assertThat(session.run("source -", marked.getBytes(Charset.forName(charset))))
                    .isEqualTo(result(0, "a\nb\n", ""));
        }
    }

    @Test
    void rejectsScriptsWithAmbiguousText() throws InterruptedException {
        Map<String, String> scripts = Map.of(
                "echo a\uFEFFecho b\n", "there is a byte-order mark within it",
                "echo a\recho b\n", "there is a carriage return within it");
        for (Map.Entry<String, String> script : scripts.entrySet()) {
            Result result = session.run("source -", script.getKey().getBytes(StandardCharsets.UTF_8));
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).contains(script.getValue()).contains("line 1");
        }
    }

    @Test
    void scriptCanExitAndIsNotConsumedByCommands() throws InterruptedException {
        byte[] script = "size -\nexit\nnope\n".getBytes(StandardCharsets.UTF_8);
        assertThat(session.run("source -", script)).isEqualTo(result(0, "0\n", "read -\n"));
    }

    @Test
    void binaryAndEndlessInputAreRefused() throws InterruptedException {
        Result binary = session.run("source -", new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1, '\n'});
        assertThat(binary.status()).isEqualTo(2);
        assertThat(binary.err()).isEqualTo("Error: line 1: it is not UTF-8 text\n");
        Result nul = session.run("source -", "echo a\0b\n".getBytes(StandardCharsets.UTF_8));
        assertThat(nul.status()).isEqualTo(2);
        Result huge = session.run("source -", new byte[1 << 20]);
        assertThat(huge.status()).isEqualTo(2);
        assertThat(huge.err()).contains("too long").hasLineCount(1);
    }

    @Test
    void hostFilesRequireAdmin(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("x"), "12345");
        assertThat(session.run("size " + file).out()).isEqualTo("5\n");
        assertThat(session.run("size x").err()).contains("'x' is relative");
        session.with(Map.of("SKEP_PWD", directory.toString()));
        assertThat(session.run("size x").out()).isEqualTo("5\n");
        assertThat(session.run("size " + directory).err()).contains("it is a directory");
        assertThat(session.run("size nothing").err()).contains("no such file");
        for (String own : List.of("/dev/fd/0", "/dev/stdin", "/proc/self/environ")) {
            assertThat(session.run("size " + own).err())
                    .contains("send the content on standard input and use '-' as the file name");
        }
        assertThat(session.run("size /dev/null").out()).isEqualTo("0\n");
        session.as(Role.OPERATOR);
        assertThat(session.run("size x").err()).contains("needs the role admin; you are operator");
        assertThat(session.run("source x").status()).isEqualTo(1);
        assertThat(session.run("size -", new byte[3]).out()).isEqualTo("3\n");
        assertThat(session.run("size -", new byte[9 << 20]).err()).contains("standard input is too large");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "swarm join --token hunter2 => swarm join --token ***",
                "swarm join --token=hunter2 => swarm join --token ***",
                "swarm join -thunter2 => swarm join --token ***",
                "docker swarm join -t 'hunter 2' | grep x => swarm join -t *** | grep ***",
                "node ls; swarm join --token hunter2 && echo b => node ls; swarm join --token *** && echo ***",
                "watch -n 5 swarm join --token hunter2 => watch -n 5 ***",
                "watch 'node ls | head -3' => watch 'node ls | head -n 3'",
                "service create --name a --secret hunter2 img => service create --name a --secret *** ***",
                "service create --secret a --name a img => service create --secret *** --name a ***",
                "size hunter2 => size ***",
                "size - => size -",
                "node promote ~/a => node promote ~/a",
                "task exec PW=hunter2 sh => task exec *** sh",
                "node promote a PW=hunter2 db://u:hunter2@h SWMTKN-1-a => node promote a *** *** ***",
                "echo hun;ter2 | size - => echo ***; *** | size *** # COMMAND_UNKNOWN",
                "echo hunter2 | => echo *** # LINE_INVALID",
                "node ls # hunter2 => node ls",
                "node lss hunter2 => node *** # COMMAND_UNKNOWN",
                "node ls --tokn hunter2 => node ls *** # ARGUMENTS_INVALID",
                "node ls --tokn hunter2 --help => node ls --help",
                "hunter2 => *** # COMMAND_UNKNOWN",
                "task exec db.1 psql -c 'password hunter2' | wc => task exec db.1 psql *** | wc",
                "task exec db.1 -- mysql -phunter2 => task exec db.1 mysql ***",
                "task exec db.1 PW=hunter2 psql => task exec db.1 *** ***",
                "task exec db.1 sh => task exec db.1 sh",
                "swarm join --token 'hunter2 => swarm join *** # LINE_UNCLOSED",
                "swarm join --token hun<<ter2 => swarm join *** # LINE_UNCLOSED",
                "swarm join --token hun&ter2 => swarm join *** # LINE_INVALID",
                "node ls -q=false --format '{{.A}} x' => node ls --quiet=false --format '{{.A}} x'",
            })
    void recordsOnlyDeclaredText(String line, String masked) {
        assertThat(session.shell.recordedText(line)).isEqualTo(masked);
    }

    @ParameterizedTest
    @ValueSource(strings = {"source -", "grep x"})
    void waitingForInputCanBeInterrupted(String line) {
        InputStream interrupted = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new InterruptedIOException("while waiting for data");
            }
        };

        assertThatThrownBy(() -> session.shell.run(line, session.session(interrupted)))
                .isInstanceOf(InterruptedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "password", "a=", "watch "})
    void masksLongLinesQuickly(String part) {
        String line = "echo " + part.repeat(60_000 / part.length());

        String masked = assertTimeoutPreemptively(Duration.ofSeconds(30), () -> session.shell.recordedText(line));

        assertThat(masked).startsWith("echo ");
    }

    @Test
    void secretsAreMaskedInLinesThatAreTooLong() {
        assertThat(session.shell.recordedText("swarm join --token hunter2 " + "x".repeat(70_000)))
                .isEqualTo("swarm join *** # LINE_INVALID");
    }

    @Test
    void secretsDoNotLeakThroughErrors() throws InterruptedException {
        assertThat(session.run("swarm join --token x --pin hunter2").err())
                .contains("--pin")
                .doesNotContain("hunter2");
    }

    @Test
    void everyCommandIsAudited() throws InterruptedException {
        session.run("node ls -q | wc; swarm join --token hunter2");
        session.run("node promote");
        assertThat(session.auditEvents)
                .extracting(event -> List.of(
                        event.fields().get("command"),
                        event.fields().get("result"),
                        event.fields().get("status")))
                .containsExactly(
                        List.of("node ls -q | wc", "ok", 0),
                        List.of("swarm join --token ***", "ok", 0),
                        List.of("node promote", "ARGUMENTS_INVALID", 2));
        assertThat(session.auditEvents.get(0).fields())
                .containsEntry("user", "anna")
                .containsEntry("origin", "10.0.0.7:1")
                .containsEntry("key", "SHA256:x")
                .containsKey("ms");
    }

    @Test
    void tracksAddedAndRemovedCommands() throws InterruptedException {
        session.commands.remove("node ls");
        assertThat(session.run("node ls").status()).isEqualTo(2);
        session.commands.add(Role.VIEWER, Late::new, "late");
        assertThat(session.run("late").out()).isEqualTo("better than never\n");
    }

    @Test
    void commandListShowsOnlyTheFirstDescriptionLine() throws InterruptedException {
        session.commands.add(Role.VIEWER, Late::new, "late");
        assertThat(session.run("help").out()).contains("Arrive late").doesNotContain("Further details.");
        assertThat(session.run("late --help").out()).contains("Arrive late", "Further details.");
    }

    @Command(
            name = "late",
            description = {"Arrive late", "Further details."})
    static final class Late implements ShellCommand {
        @Override
        public Outcome run(Session session) {
            return Outcome.text("better than never");
        }
    }
}
