package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.testkit.TestSwarm;

/** Tests the sessions of two managers. */
class SharedSessionsTest {

    private final TestSwarm swarm = new TestSwarm();
    private final SharedSessions shared = new SharedSessions(swarm.swarm(), "alice"::equals);
    private final DashboardSessionStore first = manager();
    private final DashboardSessionStore second = manager();

    private DashboardSessionStore manager() {
        DashboardSessionStore store = new DashboardSessionStore(swarm::now);
        store.bindShared(shared);
        return store;
    }

    @AfterEach
    void close() {
        shared.close();
        swarm.close();
    }

    @Test
    void tokenWorksOnceAndItsSessionWorksOnEveryManager() {
        String token = first.createToken("alice").secret();
        String session = second.signIn(token).orElseThrow();

        assertThat(first.signIn(token)).isEmpty();
        assertThat(first.findUser(token)).isEmpty();
        assertThat(first.findUser(session)).contains("alice");
        assertThat(swarm.view().resources(SharedSessions.SESSIONS).toString()).doesNotContain(session);

        first.signOut(session);
        assertThat(second.findUser(session)).isEmpty();
    }

    @Test
    void sessionsWorkWithoutALeaderAndSignOutReportsItsFailure() {
        String session = first.signIn(first.createToken("alice").secret()).orElseThrow();
        swarm.loseLeader();

        assertThat(second.findUser(session)).contains("alice");
        assertThatThrownBy(() -> second.signOut(session)).isInstanceOf(SkepException.class);
        assertThat(first.signIn(first.createToken("alice").secret()).flatMap(first::findUser))
                .contains("alice");
    }

    @Test
    void userOfOneNodeSignsInOnlyThere() {
        String token = first.createToken("bob").secret();

        assertThat(second.signIn(token)).isEmpty();
        assertThat(second.findUser(first.signIn(token).orElseThrow())).isEmpty();
    }

    @Test
    void sessionExpiresOnlyWhenIdle() {
        String late = first.createToken("alice").secret();
        String session = first.signIn(first.createToken("alice").secret()).orElseThrow();
        for (int i = 0; i < 3; i++) {
            swarm.advance(Duration.ofHours(8));
            assertThat(second.findUser(session)).contains("alice");
            // The renewal and this write use the same thread, so the renewal has ended afterwards.
            first.createToken("alice");
        }
        assertThat(second.signIn(late)).isEmpty();

        swarm.advance(Duration.ofHours(12));
        assertThat(second.findUser(session)).isEmpty();
    }
}
