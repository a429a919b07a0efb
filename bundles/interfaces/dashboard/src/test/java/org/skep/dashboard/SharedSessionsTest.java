package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.access.users.Login;
import org.skep.api.SkepException;
import org.skep.testkit.TestSwarm;

/** Tests the sessions of two managers. */
class SharedSessionsTest {

    private static final Login ALICE = new Login("alice", false, "SHA256:a", "restrict", "1");

    private final TestSwarm swarm = new TestSwarm();
    private final SharedSessions shared = new SharedSessions(swarm.swarm());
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
        String token = first.createToken(ALICE).secret();
        String session = second.signIn(token, login -> true).orElseThrow();

        assertThat(first.signIn(token, login -> true)).isEmpty();
        assertThat(first.findLogin(token)).isEmpty();
        assertThat(first.findLogin(session)).contains(ALICE);
        assertThat(swarm.view().resources(SharedSessions.SESSIONS).toString()).doesNotContain(session);

        first.signOut(session);
        assertThat(second.findLogin(session)).isEmpty();
    }

    @Test
    void sessionsWorkWithoutALeaderAndSignOutReportsItsFailure() {
        String session =
                first.signIn(first.createToken(ALICE).secret(), login -> true).orElseThrow();
        swarm.loseLeader();

        assertThat(second.findLogin(session)).contains(ALICE);
        assertThatThrownBy(() -> second.signOut(session)).isInstanceOf(SkepException.class);
        assertThat(first.signIn(first.createToken(ALICE).secret(), login -> true)
                        .flatMap(first::findLogin))
                .contains(ALICE);
    }

    @Test
    void tokenOfARevokedLoginOpensNoSession() {
        assertThat(second.signIn(first.createToken(ALICE).secret(), login -> false))
                .isEmpty();
        assertThat(swarm.view().resources(SharedSessions.SESSIONS)).isEmpty();
    }

    @Test
    void userOfOneNodeSignsInOnlyThere() {
        String token =
                first.createToken(new Login("bob", true, "SHA256:b", "", "2")).secret();

        assertThat(second.signIn(token, login -> true)).isEmpty();
        assertThat(second.findLogin(first.signIn(token, login -> true).orElseThrow()))
                .isEmpty();
    }

    @Test
    void sessionExpiresOnlyWhenIdle() {
        String late = first.createToken(ALICE).secret();
        String session =
                first.signIn(first.createToken(ALICE).secret(), login -> true).orElseThrow();
        for (int i = 0; i < 3; i++) {
            swarm.advance(Duration.ofHours(8));
            assertThat(second.findLogin(session)).contains(ALICE);
            // The renewal and this write use the same thread, so the renewal has ended afterwards.
            first.createToken(ALICE);
        }
        assertThat(second.signIn(late, login -> true)).isEmpty();

        swarm.advance(Duration.ofHours(12));
        assertThat(second.findLogin(session)).isEmpty();
    }
}
