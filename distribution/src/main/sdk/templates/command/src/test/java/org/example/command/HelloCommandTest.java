package org.example.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import picocli.CommandLine;

class HelloCommandTest {

    @Test
    void greetsTheArgument() {
        HelloCommand command = CommandLine.populateCommand(new HelloCommand(), "node1");

        // This command does not use its session.
        assertThat(command.run(null)).isEqualTo(Outcome.text("Hello, node1"));
    }
}
