package org.skep.docker.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

class ErrorResponseTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ALREADY_IN_SWARM   | 503 | This node is already part of a swarm. Use "docker swarm leave" to leave this swarm
            LOCKED             | 503 | Swarm is encrypted and needs to be unlocked before it can be used.
            NOT_IN_SWARM       | 503 | This node is not part of a swarm
            NOT_LOCKED         | 409 | swarm is not locked
            INVALID_UNLOCK_KEY | 401 | invalid key
            LAST_MANAGER       | 400 | attempting to demote the last manager of the swarm
            QUORUM_LOSS        | 400 | loss of quorum
            NO_PREVIOUS_SPEC   | 400 | does not have a previous spec
            MODE_CHANGE        | 501 | service mode change is not allowed
            """)
    void messageContainsTextThatClientsMatch(String code, int status, String text) {
        ErrorResponse answer = ErrorResponse.of(SkepException.state(code, "refused", "try this"));

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.message()).contains(text);
    }

    @Test
    void notAManagerErrorStartsWithDockersSentence() {
        assertThat(notAManager("this node is not a swarm manager", "use a manager"))
                .isEqualTo("This node is not a swarm manager. Use a manager.");
        assertThat(notAManager("this node is not a swarm manager", "")).isEqualTo("This node is not a swarm manager.");
        assertThat(notAManager("this node is a worker", "use a manager"))
                .isEqualTo("This node is not a swarm manager. This node is a worker (use a manager).");
    }

    private static String notAManager(String message, String hint) {
        return ErrorResponse.of(SkepException.state(ErrorCodes.NOT_A_MANAGER, message, hint))
                .message();
    }
}
