package org.skep.raft.internal;

import static org.skep.api.testing.Eventually.eventually;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;

/**
 * Sends requests to the current leader, with retries. On a busy machine, leadership can move or a manager can be
 * briefly unreachable.
 *
 * @param managers a live view of the running managers
 */
record RetryingLeaderClient(List<TestRaftManager> managers) {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Set<String> TRANSIENT_ERRORS =
            Set.of("NO_LEADER", "OUTCOME_UNKNOWN", "QUORUM_WOULD_BE_LOST", "NOT_CAUGHT_UP");

    private interface LeaderRequest {
        void to(TestRaftManager leader) throws Exception;
    }

    void write(String id) {
        retryOnLeader("to write " + id, leader -> {
            if (leader.read(id).isEmpty()) {
                leader.write(id);
            }
        });
    }

    void add(String nodeId) {
        retryOnLeader(
                "to add " + nodeId, leader -> awaitSuccess(leader.consensus().add(nodeId, TIMEOUT)));
    }

    void remove(String nodeId) {
        retryOnLeader(
                "to remove " + nodeId, leader -> awaitSuccess(leader.consensus().remove(nodeId)));
    }

    void barrier() {
        retryOnLeader(
                "to pass the read barrier",
                leader -> awaitSuccess(leader.consensus().barrier()));
    }

    private void retryOnLeader(String what, LeaderRequest request) {
        eventually("a leader " + what, () -> {
            for (TestRaftManager manager : managers) {
                if (manager.leads() && succeeds(manager, request)) {
                    return true;
                }
            }
            return false;
        });
    }

    private static boolean succeeds(TestRaftManager leader, LeaderRequest request) throws Exception {
        try {
            request.to(leader);
            return true;
        } catch (SkepException e) {
            if (TRANSIENT_ERRORS.contains(e.code())) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the error of a failed request, or an empty string on success. */
    static String errorOf(CompletionStage<Void> stage) throws Exception {
        try {
            awaitSuccess(stage);
            return "";
        } catch (SkepException e) {
            return e.code();
        }
    }

    private static void awaitSuccess(CompletionStage<Void> stage) throws Exception {
        try {
            stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException errorOf ? errorOf : e;
        }
    }
}
