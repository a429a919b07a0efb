package org.skep.shell.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientEnvironmentTest {

    @Test
    void acceptsAnyVariableName() {
        assertThat(ClientEnvironment.of(Map.of("GREETING", "hi", "BROKEN", "a\0b", "LONG", "x".repeat(200_000))))
                .isEqualTo(Map.of("GREETING", "hi"));
    }
}
