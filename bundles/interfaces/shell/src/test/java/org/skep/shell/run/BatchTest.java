package org.skep.shell.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.shell.TestSession;
import org.skep.shell.TestSession.Result;
import org.skep.shell.line.InlineInput;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.TerminalInput;

/** Tests the variables, the here-documents and the check of batch files. */
class BatchTest {

    private final TestSession session = new TestSession();

    private Result batch(String flags, String script) throws InterruptedException {
        return session.run("source " + flags + " -", script.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "; echo x", "' \" \\", "${V}", "| grep x", "a\nexit", "# c", "<<EOF", ""})
    void valueIsTextWithinOneArgument(String value) throws InterruptedException {
        String flags = "--var " + ShellLine.quote("V=" + value);

        assertThat(batch(flags, "echo [${V}] \"[${V}]\" '${V}' \\${V}\necho end"))
                .isEqualTo(new Result(0, "[" + value + "] [" + value + "] ${V} ${V}\nend\n", ""));
    }

    @Test
    void semicolonOnTheNextLineDoesNotIgnoreAFailure() throws InterruptedException {
        assertThat(session.run("nosuch\n; echo ran").out()).isEmpty();
    }

    @Test
    void watchedCommandRefusesAnUnreplacedSecret() throws InterruptedException {
        assertThat(session.run("watch -c 1 swarm join --token ${TOKEN}").err()).contains("would become a secret");
    }

    @Test
    void replacesNothingWithoutVariables() throws InterruptedException {
        assertThat(batch("", "echo ${V} \"\\${V}\" $V ${A:-b}").out()).isEqualTo("${V} \\${V} $V ${A:-b}\n");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "echo a; echo ${W} => unknown variable: W",
                "echo a; echo $V => write $V as ${V}",
                "echo a; echo ${V:-x} => only the form ${NAME} is supported",
                "echo a; watch -c 1 \"echo ${V}\" => a quoted command line of watch cannot contain variables",
                "echo a | sudo watch -c 1 \"echo ${V}\" => a quoted command line of watch cannot contain variables",
                "echo a || { echo b; echo c; } => '{' is not supported",
                "echo a; (echo b) => '(' is not supported",
                "for n in a b; do echo a; done => 'for' is not supported",
                "echo a; ! echo b => '!' is not supported",
                "A=1; echo a => assignments are not supported",
                "echo a 2>/dev/null => '1>' or '2>' is not supported",
                "echo a; size - <<< x => '<<' requires a word",
                "echo a; size - <<EOF => the here-document has no end",
            })
    void invalidLineRunsNoPart(String line, String message) throws InterruptedException {
        Result result = batch("--var V=1", line);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).startsWith("Error: " + message);
    }

    @Test
    void hereDocumentsAreTheInputOfTheirCommands() throws InterruptedException {
        Result result = batch("--var V=1", """
                grep . <<EOF && grep . <<'RAW' | tail -1
                a: '${V}' # \\${V} \\
                EOF
                first
                ${V}
                RAW
                grep . \\
                  <<-EOF\r
                \t\tindented\r
                \tEOF\r
                size -<<EOF
                EOF
                nope
                """);

        assertThat(result.out()).isEqualTo("a: '1' # ${V} \\\n${V}\nindented\n0\n");
        assertThat(result.err()).contains("line 13 failed");
    }

    @Test
    void hereDocumentMayBeLongerThanALineButHasALimit() throws InterruptedException {
        String line = "x".repeat(99) + "\n";

        assertThat(batch("", "wc -l <<EOF\n" + line.repeat(5_000) + "EOF").out())
                .isEqualTo("5000\n");
        assertThat(batch("", "wc -l <<EOF\n" + line.repeat(50_000) + "EOF").err())
                .contains("the here-document of line 1 is too long");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo hunter2 | size -",
                "echo -n hunter2 | secrt create pw -",
                "printf hunter2 | secret create pw -",
                "echo 'hunter2 | secret create pw -",
                "echo hunter2&x | docker secret create pw -",
                "echo ${V} | size -",
                "size - <<EOF\nhunter2\nEOF",
                "size - & <<EOF\nhunter2\nEOF",
                "nope <<EOF\nhunter2",
                "size - <<< hunter2",
                "size - <<\\EOF\nhunter2\nEOF",
                "size - <<'THE END'\nhunter2\nTHE END",
                "cat<<EOF\nhunter2\nEOF",
                "size 'a <<EOF\nhunter2\nEOF",
                "echo -hunter2 | size -",
                "echo hunter2 | head -1 | size -",
                "if false; then\necho hunter2\nfi",
            })
    void inputReachesNoLog(String script) throws InterruptedException {
        Result result = batch("-e --keep-going --var V=hunter2", script);

        assertThat(session.auditEvents)
                .hasSizeGreaterThan(1)
                .noneMatch(event -> event.toString().contains("hunter2"));
        assertThat(result.out() + result.err()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node promote alpha | sudo tail", "node promote alpha '| secret '"})
    void commandCannotHideFromTheAuditLog(String line) throws InterruptedException {
        session.run(line);

        assertThat(session.auditEvents.get(0).toString()).contains("node promote", "alpha");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xk3q", "--help", "-n", "--"})
    void valueIsNoFlagOfEcho(String value) throws InterruptedException {
        assertThat(batch("--var V=" + value, "echo ${V}; echo -n ${V}").out()).isEqualTo(value + "\n" + value);
    }

    @Test
    void valuesCannotExceedTheLimitOfALine() throws InterruptedException {
        assertThat(batch("--var V=" + "x".repeat(60_000), "echo" + " ${V}".repeat(10_000))
                        .err())
                .contains("at most");
    }

    @Test
    void valueThatIsPastedWithItsCommandIsFound() {
        assertThat(List.of(
                        "secret create pw -",
                        "secret create pw - # db",
                        "secret create pw - -l a=b",
                        "login --password-stdin"))
                .allSatisfy(command ->
                        assertThat(InlineInput.mask(command + "\nhunter2\n")).isEqualTo(command + "\n***"))
                .allMatch(command -> TerminalInput.hasPastedValue(command + "\nhunter2"));
        assertThat(TerminalInput.hasPastedValue("echo a | secret create pw -\nnode ls"))
                .isFalse();
        assertThat(InlineInput.mask("node ls | awk")).isEqualTo("node ls | awk");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nope '\n%s\n'",
                "nope & \"\n%s\n\"",
                "echo a<<EOF\n%s\nEOF",
                "nope <<E'O'F!\n%s\nEOF!",
                "nope &&\n# comment\n%s",
                "nope > x \\\n%s",
                "nope {{ '\n%s\n}}'"
            })
    void continuedTextNeverRunsAsACommand(String text) throws InterruptedException {
        assertThat(batch("--keep-going", text.formatted("node promote alpha") + "\necho end")
                        .out())
                .endsWith("end\n");
        session.run(text.formatted("node promote alpha"));
        assertThat(session.commands.calls).isEmpty();
    }

    @Test
    void commandOfSeveralLinesStopsAtTheFirstFailure() throws InterruptedException {
        Result result = session.run("nope; echo a\nnode inspect nobody\necho b");
        assertThat(result.status()).isOne();
        assertThat(result.out()).isEqualTo("a\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo 'b", "echo b > c", "echo ${W}", "size - <<EOF", "echo b |", "echo \0"})
    void syntaxErrorStopsAFileBeforeItsFirstCommand(String line) throws InterruptedException {
        Result result = batch("--var V=1", "echo a\n" + line);
        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("line 2");
        assertThat(batch("--var V=1 --keep-going", "echo a\n" + line).out()).isEqualTo("a\n");
        assertThat(batch("--var V=1", "echo a\nexit\n" + line)).isEqualTo(new Result(0, "a\n", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo -n ${TOKEN} | swarm join --token -",
                "echo \"$(pass show hunter2)\" | swarm join --token -",
                "swarm join --token - <<EOF\n$TOKEN\nEOF",
                "swarm join -t$hunter2",
                "echo -n \"$1\" | swarm join --token -",
                "swarm join --token - <<EOF\nPASSWORD=$hunter2 # note\nEOF",
                "swarm join --token - <<EOF\n{\"a\":\"$hunter2\",\"b\":1}\nEOF",
                "echo a$b ${TOKEN:-hunter2} | swarm join --token -",
                "swarm join --token - <<EOF\nann:$apr1$a$b\nbob:$hunter2\nEOF",
                "service create -e URL=postgres://app:$hunter2@db image",
                "service create -e DB_PASSWORD=$X image",
                "service create --env=URL=postgres://app:${X}@db image"
            })
    void unreplacedTextIsNoSecret(String line) throws InterruptedException {
        assertThat(List.of(batch("", line), batch("--check", line), session.run(line)))
                .allSatisfy(result -> {
                    assertThat(result.status()).isEqualTo(2);
                    assertThat(result.out()).isEmpty();
                    assertThat(result.err())
                            .contains("is not replaced", "single quotes")
                            .doesNotContain("hunter2");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo ${V} | swarm join --token -", "swarm join --token - <<EOF\n${V}\nEOF"})
    void emptyVariableIsNoSecret(String line) throws InterruptedException {
        assertThat(batch("--var V=", line).err()).contains("is an empty variable");
        assertThat(session.commands.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "swarm join --token \"pa$word\"",
                "swarm join --token a`b",
                "service create -e DB_PASSWORD=ab$cd image",
                "swarm join --token $ab$cd",
                "swarm join --token a$(b",
                "node promote $NODE",
                "service create $IMAGE",
                "size - <<EOF\n${A}\nEOF",
                "echo `a`"
            })
    void otherUnreplacedTextGetsAWarning(String line) throws InterruptedException {
        assertThat(List.of(batch("", line), batch("--check", line))).allSatisfy(result -> {
            assertThat(result.status()).isZero();
            assertThat(result.err()).startsWith("Warning: ").contains("is not replaced");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "swarm join --token '$A'\\$B${V}5$",
                "swarm join --token - <<'EOF'\n$A\nEOF",
                "swarm join --token - <<EOF\nann:$apr1$salt$hash\nbob:$2y$05$Abc\nEOF",
                "service create image sh -c \"PASSWORD=$A run\"",
                "node ls --format \"{{$.ID}}{{$a := .ID}}\""
            })
    void quotedTextAndCommandsOfTasksGetNoWarning(String line) throws InterruptedException {
        assertThat(batch("--var 'V=$C'", line).err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "-d, service create \"${V}\" image program -d",
        "--name, service create ${V}=x image",
        "-d, watch -c 1 service create \"${V}\" image"
    })
    void valueIsNoFlag(String value, String line) throws InterruptedException {
        assertThat(batch("--var V=" + value, line).err()).contains("cannot be a flag");
        assertThat(session.commands.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-d, ${V}", "detach, --${V}"})
    void variableWithoutQuotesSuppliesAFlagWithAWarning(String value, String word) throws InterruptedException {
        assertThat(batch("--var V=" + value, "service create --name a " + word + " image")
                        .err())
                .startsWith("Warning: the value of a variable is a flag");
        assertThat(session.commands.calls).containsExactly("create a 1 replicated true image []");
    }

    @Test
    void variableFileHasQuotesAndComments(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("env"), """
                export A="a \\"b\\" #c" # note
                B = 'pa$word\\n'
                C=x#y # note\s
                D="two
                lines"
                E=pa$word
                """);
        assertThat(batch("--var-file " + file, "echo ${A},${B},${C},${D},${E}").out())
                .isEqualTo("a \"b\" #c,pa$word\\n,x#y,two\nlines,pa$word\n");
    }

    @Test
    void emptyVariableFileLeavesVariablesOn(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("env"), "# no values yet\n");

        assertThat(batch("--var-file " + file, "service create --name ${DB} image")
                        .err())
                .contains("unknown variable: DB");
        assertThat(session.commands.calls).isEmpty();
    }

    @Test
    void valueMayStartWithADash() throws InterruptedException {
        batch(
                "--var V=-x --var N=1",
                "service create --name ${V} --env=${V} -e${V} image ${V} | tail -${N}\nnode promote -- ${V}");
        assertThat(session.commands.calls).containsExactly("create -x 1 replicated false image [-x]", "promote [-x]");
    }

    @Test
    void valuesComeFromTheEnvironmentAndFromFiles(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(directory.resolve("env"), "# values\r\nA=old\r\nB=b 'c\r\n", StandardCharsets.UTF_16);
        session.with(Map.of("A", "a\\;"));
        assertThat(batch("--var A --var-file " + file, "echo ${A} ${B}").out()).isEqualTo("a\\; b 'c\n");
        assertThat(batch("--var C", "echo a").err()).contains("C is not set", "SendEnv=C");
    }

    @Test
    void auditLogHasTheValuesThatWereUsed() throws InterruptedException {
        batch("--var NODE=alpha", "node inspect ${NODE}");

        assertThat(session.auditEvents.get(0).toString()).contains("node inspect alpha");
    }

    @Test
    void echoIsTheInputOfACommand() throws InterruptedException {
        assertThat(session.run("echo abc | size -; echo -n abc | size - | grep 3; echo abc | unlock")
                        .out())
                .isEqualTo("4\n3\na key of 3\n");
    }

    @Test
    void checkReportsAllErrorsAndRunsNothing(@TempDir Path directory) throws Exception {
        Path included = Files.writeString(directory.resolve("included"), "echo a\nnode lss\n");

        Result result = batch("--check", """
                node promote alpha
                nod ls; node ls --frob
                size - <<EOF
                not a command
                EOF
                echo a &
                watch -c 1 service create
                node ls | node ls
                source %s
                """.formatted(included));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(session.commands.calls).isEmpty();
        assertThat(result.err().lines().map(line -> line.replaceFirst(" \\(.*", "")))
                .containsExactly(
                        "Error: line 2: unknown command: nod",
                        "Error: line 2: unknown flag: --frob",
                        "Error: line 6: '&' is not supported",
                        "Error: line 7: missing: IMAGE",
                        "Error: line 8: 'node ls' reads a pipe only from echo",
                        "Error: line 9: " + included + ", line 2: unknown command: node lss");
        assertThat(batch("--check", "node promote alpha\n")).isEqualTo(new Result(0, "", ""));
    }

    @Test
    void echoPrintsTheNameOfAVariable() throws InterruptedException {
        Result result = batch("--echo --var V=hunter2", "node promote ${V}");

        assertThat(result.out() + result.err()).contains("node promote ${V}").doesNotContain("promote hunter2");
    }
}
