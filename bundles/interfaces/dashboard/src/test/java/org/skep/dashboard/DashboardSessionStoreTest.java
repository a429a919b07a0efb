package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.skep.access.users.Login;

class DashboardSessionStoreTest {

    private static final Login ALICE = new Login("alice", false, "SHA256:a", "restrict", "1");

    private Instant now = Instant.parse("2026-12-20T10:00:00Z");
    private final DashboardSessionStore sessions = new DashboardSessionStore(() -> now);

    @Test
    void acceptsTokenOnlyOnce() {
        String token = sessions.createToken(ALICE).secret();

        String visit = sessions.signIn(token, login -> true).orElseThrow();

        assertThat(sessions.findLogin(visit)).contains(ALICE);
        assertThat(sessions.signIn(token, login -> true)).isEmpty();
        assertThat(sessions.findLogin(token)).isEmpty();
    }

    @Test
    void tokenExpiresAfterOneMinute() {
        String token = sessions.createToken(ALICE).secret();
        now = now.plusSeconds(60);

        assertThat(sessions.signIn(token, login -> true)).isEmpty();
    }

    @Test
    void sessionExpiresOnlyWhenIdle() {
        String visit = sessions.signIn(sessions.createToken(ALICE).secret(), login -> true)
                .orElseThrow();
        for (int hour = 0; hour < 48; hour += 8) {
            now = now.plus(Duration.ofHours(8));
            assertThat(sessions.findLogin(visit)).contains(ALICE);
        }
        now = now.plus(Duration.ofHours(12));

        assertThat(sessions.findLogin(visit)).isEmpty();
    }

    @Test
    void limitsNumberOfTokens() {
        String first = sessions.createToken(ALICE).secret();
        String last = "";
        for (int i = 0; i < 1_000; i++) {
            last = sessions.createToken(ALICE).secret();
        }

        assertThat(sessions.signIn(first, login -> true)).isEmpty();
        assertThat(sessions.signIn(last, login -> true)).isPresent();
    }
}
