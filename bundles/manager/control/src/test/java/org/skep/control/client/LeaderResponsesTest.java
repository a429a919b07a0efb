package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.session.NodeRequestBroker;

/** Tests how the leader's responses and errors arrive at the caller. */
class LeaderResponsesTest {

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() {
        managers.close();
    }

    private static void assertError(ErrorKind kind, String code, String line, Runnable call) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(SkepException.class, e -> {
            assertThat(e.kind()).isEqualTo(kind);
            assertThat(e.code()).isEqualTo(code);
            assertThat(e.line()).startsWith(line).doesNotContain("\n");
        });
    }

    private Runnable list(String manager) {
        return () -> managers.get(manager).control.services().list();
    }

    @ParameterizedTest
    @EnumSource(ErrorKind.class)
    void preservesErrors(ErrorKind kind) {
        SkepException refusal = new SkepException(kind, "SOME_CODE", "no such \"ünïcode\"", "look — again", null);
        managers.get("a").serve(ScriptedInterceptor.refusing(refusal));

        assertError(kind, "SOME_CODE", refusal.line(), list("b"));
    }

    @Test
    void truncatesLongError() {
        String tooLong = "€".repeat(100_000);
        managers.get("a").serve(ScriptedInterceptor.refusing(SkepException.user("TOO_LONG", tooLong, tooLong)));

        assertError(ErrorKind.USER, "TOO_LONG", "€€€", list("b"));
    }

    private void task(String id) {
        managers.store()
                .write(tx -> tx.create(Task.newBuilder()
                        .setId(id)
                        .setNodeId("b")
                        .setStatus(TaskStatus.newBuilder()
                                .setState(TaskState.RUNNING)
                                .setMessage("x".repeat(2000)))
                        .build()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void deliversLongListCompletely(String manager) {
        for (int i = 0; i < 2000; i++) {
            task("t" + i);
        }

        assertThat(managers.get(manager).control.tasks().list()).hasSize(2000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void reportsLeaderBugAsInternalError(String manager) {
        task("t");
        NodeRequestBroker broken = (node, request, answers) -> {
            throw new IllegalStateException("secret details");
        };
        managers.get("a").local.broker(broken);

        assertError(ErrorKind.INTERNAL, "INTERNAL", "internal error on the leader", () -> {
            try {
                managers.get(manager).control.taskAccess().usage(List.of("t"));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void interruptEndsWait() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        managers.get("a").serve(new ScriptedInterceptor(call -> arrived.countDown()));
        CompletableFuture<SkepException> failure = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                managers.get("b").control.services().remove("web");
            } catch (SkepException e) {
                failure.complete(e);
            }
        });
        caller.start();
        arrived.await();

        caller.interrupt();

        assertThat(failure.get(60, TimeUnit.SECONDS).code()).isEqualTo("INTERRUPTED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void interruptedCallerChangesNothing(String manager) {
        managers.store()
                .write(tx -> tx.create(Service.newBuilder()
                        .setId("s")
                        .setSpec(ServiceSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName("web")))
                        .build()));

        Thread.currentThread().interrupt();
        assertError(
                ErrorKind.STATE,
                "INTERRUPTED",
                "interrupted",
                () -> managers.get(manager).control.services().remove("web"));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(managers.get(manager).control.services().list()).hasSize(1);
    }
}
