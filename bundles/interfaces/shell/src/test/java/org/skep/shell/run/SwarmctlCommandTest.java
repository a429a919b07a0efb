package org.skep.shell.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;

class SwarmctlCommandTest {

    @ParameterizedTest
    @CsvSource({
        "swarmctl service create --name a --image web:1 --replicas 2, false, service create --name a --replicas 2 web:1",
        "sudo swarmctl service create --image=web:1 --name a, false, service create --name a web:1",
        "swarmctl service create --name a tool scan --image b, false, service create --name a tool scan --image b",
        "swarmctl cluster inspect default, false, swarm join-token worker",
        "swarmctl service inspect a, true, service ps a",
        "swarmctl service inspect a, false, swarmctl service inspect a",
        "docker service inspect a, true, docker service inspect a"
    })
    void translatesCommand(String line, boolean atPrompt, String expected) {
        List<ShellWord> stage =
                ShellLine.parse(line).pipelines().get(0).stages().get(0);

        assertThat(SwarmctlCommand.translate(stage, atPrompt))
                .map(ShellWord::text)
                .containsExactly(expected.split(" "));
    }
}
