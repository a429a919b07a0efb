package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DashboardSessionStoreTest {

    private Instant now = Instant.parse("2026-12-20T10:00:00Z");
    private final DashboardSessionStore sessions = new DashboardSessionStore(() -> now);

    @Test
    void acceptsTokenOnlyOnce() {
        String token = sessions.createToken("alice").secret();

        String visit = sessions.signIn(token).orElseThrow();

        assertThat(sessions.findUser(visit)).contains("alice");
        assertThat(sessions.signIn(token)).isEmpty();
        assertThat(sessions.findUser(token)).isEmpty();
    }

    @Test
    void tokenExpiresAfterOneMinute() {
        String token = sessions.createToken("alice").secret();
        now = now.plusSeconds(60);

        assertThat(sessions.signIn(token)).isEmpty();
    }

    @Test
    void sessionExpiresOnlyWhenIdle() {
        String visit = sessions.signIn(sessions.createToken("alice").secret()).orElseThrow();
        for (int hour = 0; hour < 48; hour += 8) {
            now = now.plus(Duration.ofHours(8));
            assertThat(sessions.findUser(visit)).contains("alice");
        }
        now = now.plus(Duration.ofHours(12));

        assertThat(sessions.findUser(visit)).isEmpty();
    }

    @Test
    void limitsNumberOfTokens() {
        String first = sessions.createToken("alice").secret();
        String last = "";
        for (int i = 0; i < 1_000; i++) {
            last = sessions.createToken("alice").secret();
        }

        assertThat(sessions.signIn(first)).isEmpty();
        assertThat(sessions.signIn(last)).isPresent();
    }
}
