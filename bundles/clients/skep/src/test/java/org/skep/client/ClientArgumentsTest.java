package org.skep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments.ArgumentSet;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.shell.line.ShellLine;

class ClientArgumentsTest {

    static List<ArgumentSet> lines() {
        return List.of(
                line("node ls", "node", "ls"),
                line("service create --name web nginx", "service", "create", "--name", "web", "nginx"),
                line("echo 'a b' '' 'c;d'", "echo", "a b", "", "c;d"),
                line("echo 'it'\\''s' '\"quoted\"' $HOME '#no'", "echo", "it's", "\"quoted\"", "$HOME", "#no"),
                line("service ls | grep web", "service ls | grep web"),
                line(
                        "service ls --format '{{.Name}} {{.Image}}'",
                        "service",
                        "ls",
                        "--format",
                        "{{.Name}} {{.Image}}"));
    }

    private static ArgumentSet line(String line, String... words) {
        return org.junit.jupiter.params.provider.Arguments.argumentSet(line, line, words);
    }

    @Test
    void flagsSelectTheDaemonBeforeVariablesDo() {
        Map<String, String> both = Map.of("SKEP_HOST", "c", "SKEP_STATE_DIR", "/state");

        assertThat(ClientArguments.parse("-H", "a", "-Hb").remoteHosts(both)).contains("a,b");
        assertThat(ClientArguments.parse("--state-dir", "/state").remoteHosts(both))
                .isEmpty();
        assertThat(ClientArguments.parse().remoteHosts(Map.of("SKEP_HOST", "c")))
                .contains("c");
        assertThatThrownBy(() -> ClientArguments.parse().remoteHosts(both)).hasMessageContaining("unset one of them");
    }

    @ParameterizedTest
    @MethodSource("lines")
    void quotesArgumentsForTheShell(String line, String[] words) {
        ClientArguments arguments = ClientArguments.parse(words);

        if (words.length > 1) {
            assertThat(ShellLine.parse(arguments.command()).pipelines())
                    .singleElement()
                    .satisfies(pipeline -> assertThat(pipeline.stages().get(0))
                            .extracting(word -> word.text())
                            .containsExactly(words));
        } else {
            assertThat(arguments.command()).isEqualTo(line);
        }
    }

    @Test
    void parsesClientFlagsBeforeTheCommand() {
        ClientArguments arguments =
                ClientArguments.parse("--state-dir", "/s", "service", "create", "--name=x", "-e", "A=1", "i");

        assertThat(arguments.stateDir()).contains(Path.of("/s"));
        assertThat(arguments.batchFlags()).isEmpty();
        assertThat(arguments.words()).containsExactly("service", "create", "--name=x", "-e", "A=1", "i");
    }

    @Test
    void readsABatch() {
        ClientArguments arguments = ClientArguments.parse("--state-dir=/s", "-e", "--keep-going", "-f", "-");

        assertThat(arguments.file()).contains("-");
        assertThat(arguments.batchCommand()).isEqualTo("source -e --keep-going -");
        assertThat(ClientArguments.parse("-ffile").file()).contains("file");
        assertThat(ClientArguments.parse("--file=a=b").file()).contains("a=b");
    }

    @Test
    void opensShellWithoutCommand() {
        assertThat(ClientArguments.parse().words()).isEmpty();
        assertThat(ClientArguments.parse("--", "--help").words()).containsExactly("--help");
        assertThat(ClientArguments.parse("--help").help()).isTrue();
        assertThat(ClientArguments.parse("--version").version()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nope | unknown flag '--nope' (see 'skep --help')",
                "-x | unknown flag '-x' (see 'skep --help')",
                "--state-dir | flag '--state-dir' needs a value (see 'skep --help')",
                "--state-dir= | flag '--state-dir' needs a value (see 'skep --help')",
                "-f | flag '-f' needs a value (see 'skep --help')",
                "-f x ls | -f cannot be combined with a command: unexpected argument 'ls' (see 'skep --help')",
            })
    void reportsUsageErrors(String args, String line) {
        assertThatThrownBy(() -> ClientArguments.parse(args.split(" ")))
                .isInstanceOfSatisfying(
                        ClientException.class, e -> assertThat(e.exitStatus()).isEqualTo(2))
                .hasMessage(line);
    }
}
