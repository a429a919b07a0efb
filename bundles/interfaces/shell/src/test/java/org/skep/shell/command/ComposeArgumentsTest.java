package org.skep.shell.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.command.Role;
import org.skep.shell.FakeCommands;

class ComposeArgumentsTest {

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            value = {
                "compose up -d => compose up -d",
                "docker-compose up -d => compose up -d",
                "compose -f a.yaml -p shop logs -f web => compose logs --file a.yaml --project-name shop -f web",
                "docker-compose -f=a.yaml --dry-run up => compose up --file=a.yaml --dry-run",
                "docker-compose --no-ansi up -d => compose up --no-ansi -d",
                "docker-compose --version => compose version",
                "compose --help => compose --help",
                "compose => compose",
                "service -f x ls => service -f x ls",
            })
    void passesGlobalOptionsToSubcommand(String typed, String meant) {
        ComposeArguments line = ComposeArguments.of(List.of(typed.split(" ")));

        List<String> words = new ArrayList<>(line.words());
        words.addAll(Math.min(2, words.size()), line.options());
        assertThat(String.join(" ", words)).isEqualTo(meant);
    }

    @Test
    void findsSubcommandAfterGlobalOptions() {
        FakeCommands commands = new FakeCommands();
        commands.add(Role.VIEWER, Object::new, "compose up");
        List<String> words = List.of("docker", "compose", "-f", "a.yaml", "up", "-d");

        CommandIndex.Match match =
                new CommandIndex(commands.entries()).match(words).orElseThrow();

        assertThat(match.entry().name()).isEqualTo("compose up");
        assertThat(match.arguments(words)).containsExactly("--file", "a.yaml", "-d");
    }
}
