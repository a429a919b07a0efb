package org.skep.compose.projects.commands;

import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;
import org.skep.api.command.ShellCommand;
import org.skep.shell.commands.testing.ExitStatusTable;
import org.skep.shell.commands.testing.FakeContainers;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeImages;

@Tag("slow")
class ComposeExitStatusTest extends ExitStatusTable {

    static Stream<Arguments> table() {
        return rows(Command::isCompose);
    }

    @Override
    protected ShellCommand newCommand(Command command, InstantSource clock) {
        return switch (command) {
            case COMPOSE_START -> new ComposeStart(control, clock);
            case COMPOSE_RUN -> new ComposeRun(control, List::of, List.of(new FakeImages()), new FakeFeatures(), clock);
            default ->
                new ComposeUp(
                        control,
                        List::of,
                        List.of(new FakeImages()),
                        new FakeFeatures(),
                        List.of(new FakeContainers()),
                        clock);
        };
    }
}
