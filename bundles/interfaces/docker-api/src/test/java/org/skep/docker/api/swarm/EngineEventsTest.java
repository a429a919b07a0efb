package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EngineEventsTest {

    @Test
    void keepsOnlyTheProgramOfAnExec() {
        String line = """
                {"status":"exec_start: psql -c hunter2","Type":"container","Action":"exec_start: psql -c hunter2",\
                "timeNano":1766733565123456789}""";

        assertThat(EngineEvents.withoutExecArguments(line)).isEqualTo(line.replace("-c hunter2", "***"));
    }

    @Test
    void leavesOtherEventsAlone() {
        String line = "{\"Action\":\"exec_die\",\"Actor\":{\"Attributes\":{\"name\":\"exec_a: b c\"}}}";

        assertThat(EngineEvents.withoutExecArguments(line)).isEqualTo(line);
    }
}
