package org.skep.shell.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.shell.TestSession;
import org.skep.shell.line.ShellLine;

class CommandCompleterTest {

    private final TestSession session = new TestSession();
    private final CommandCompleter completions =
            new CommandCompleter(session.shell::commandIndex, prefix -> List.of(prefix + "x.skep"));

    private Set<String> next(String typed, Role role) {
        return completions.candidates(ShellLine.parsePartial(typed), role).keySet();
    }

    private Set<String> next(String typed) {
        return next(typed, Role.ADMIN);
    }

    @Test
    void omitsCandidatesWithControlCharacters() {
        CommandCompleter completer =
                new CommandCompleter(session.shell::commandIndex, prefix -> List.of("a", "b\u001b[2J", "c\nd"));

        assertThat(completer.candidates(ShellLine.parsePartial("source "), Role.ADMIN))
                .containsOnlyKeys("a");
    }

    @Test
    void completesCommandsAllowedForRole() {
        assertThat(next("")).contains("node", "service", "help", "exit").doesNotContain("quit");
        assertThat(next("node ")).containsExactly("inspect", "ls", "promote");
        assertThat(next("docker node ")).containsExactly("inspect", "ls", "promote");
        assertThat(next("docker ")).isEqualTo(next("")).isEqualTo(next("swarmctl "));
        assertThat(next("docker no")).contains("node");
        assertThat(next("node ", Role.VIEWER)).containsExactly("inspect", "ls");
        assertThat(next("service ", Role.VIEWER)).containsExactly("logs");
        assertThat(next("echo a; node ")).contains("ls");
        assertThat(next("node promote ", Role.VIEWER)).isEmpty();
    }

    @Test
    void describesCommandsGroupsAndFlags() {
        assertThat(completions.candidates(ShellLine.parsePartial(""), Role.VIEWER))
                .containsEntry("node", "inspect, ls")
                .containsEntry("exit", "Exit the shell");
        assertThat(completions.candidates(ShellLine.parsePartial("node ls --"), Role.VIEWER))
                .containsEntry("--quiet", "Only display IDs");
    }

    @Test
    void completesFileNames() {
        assertThat(next("source /etc/")).containsExactly("/etc/x.skep");
    }

    @Test
    void completesUnusedFlags() {
        assertThat(next("node ls --")).contains("--filter", "--format", "--quiet", "--no-trunc", "--help");
        assertThat(next("node ls --quiet --filter a=b --")).contains("--filter").doesNotContain("--quiet");
        assertThat(next("service create ")).contains("--replicas");
    }

    @Test
    void completesFlagValues() {
        assertThat(next("service create --mode ")).containsExactly("global", "replicated");
        assertThat(next("service create --mode=g")).containsExactly("--mode=global", "--mode=replicated");
        assertThat(next("service create --detach ")).doesNotContain("true");
        assertThat(next("service create --name ")).isEmpty();
    }

    @Test
    void completesObjectNames() {
        assertThat(next("node inspect ")).containsExactly("alpha", "beta");
        assertThat(next("node inspect alpha ")).containsExactly("alpha", "beta");
        assertThat(next("node inspect --format json a")).containsExactly("alpha", "beta");
    }

    @Test
    void doesNotCompleteProgramArguments() {
        assertThat(next("service create img sh --")).isEmpty();
    }

    @Test
    void completesAfterPipeWatchAndHelp() {
        assertThat(next("node ls | ")).containsExactly("grep", "head", "sort", "tail", "wc");
        assertThat(next("node ls | grep -")).contains("-i", "-v");
        assertThat(next("watch node ")).contains("ls");
        assertThat(next("watch -n 5 node inspect ")).containsExactly("alpha", "beta");
        assertThat(next("help node ")).containsExactly("inspect", "ls", "promote");
    }
}
