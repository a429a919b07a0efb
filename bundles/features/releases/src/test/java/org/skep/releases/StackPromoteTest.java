package org.skep.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.command.Session;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Watch;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

/** Promotes the canary of {@code web} in a release whose job {@code import} is still running. */
@Timeout(60)
class StackPromoteTest {
    private static final TestService WEB = TestService.replicated("web", 2).option(CanaryOptions.CANARY, "1");

    private final TestSwarm swarm = new TestSwarm();

    @BeforeEach
    void startRelease() {
        swarm.deployStack("shop", "", WEB);
        runTasks();
        swarm.deployStack("shop", "", WEB.image("example:2"), TestService.job("import"));
        runTasks();
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    @Test
    void succeedsWithRelease() throws InterruptedException {
        promote(() -> endJob(0));
        assertThat(swarm.view().releases("shop").get(0).result()).isEqualTo(ReleaseInfo.Result.SUCCEEDED);
    }

    @Test
    void failsIfAnotherServiceCausesRollback() {
        assertThatThrownBy(() -> promote(() -> endJob(3)))
                .hasMessageStartingWith("stack shop was rolled back: import: ");
    }

    @Test
    void failsIfReleaseIsReplaced() {
        assertThatThrownBy(() -> promote(() -> swarm.rollBackStack("shop")))
                .hasMessage("stack shop did not converge: another deploy or a rollback replaced revision 2");
    }

    @Test
    void failsIfStackIsRemoved() {
        assertThatThrownBy(() -> promote(() -> swarm.removeStack("shop"))).hasMessage("stack shop was removed");
    }

    @Test
    void waitsForCanariesOutsideRelease() throws InterruptedException {
        promote(() -> endJob(0));
        swarm.deploy(WEB.image("example:3").label("com.docker.stack.namespace", "shop"));
        runTasks();
        promote(() -> {});
        assertThat(swarm.runningImages("web")).containsExactly("example:3", "example:3");
    }

    /**
     * Runs the command on the test's thread. The update of {@code web} completes when the command starts to wait. The
     * event happens after the command has read that state.
     */
    private void promote(Runnable event) throws InterruptedException {
        AtomicBoolean eventPending = new AtomicBoolean(true);
        StackPromote command = new StackPromote(proxy(Swarm.class, (proxy, method, arguments) -> {
            Object result = method.invoke(swarm.swarm(), arguments);
            if (result instanceof Watch) {
                runTasks();
            } else if (result instanceof SwarmView && eventPending.getAndSet(false)) {
                event.run();
                runTasks();
            }
            return result;
        }));
        new CommandLine(command).parseArgs("shop");
        command.run(
                proxy(Session.class, (proxy, method, arguments) -> new PrintStream(OutputStream.nullOutputStream())));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void endJob(int exitCode) {
        String id = swarm.view().service("import").orElseThrow().id();
        swarm.exitTask(swarm.view().tasks(id).get(0).id(), exitCode);
    }

    private void runTasks() {
        for (int second = 0; second < 20; second++) {
            swarm.view().services().forEach(service -> swarm.runTasks(service.name()));
            swarm.advance(Duration.ofSeconds(1));
        }
    }
}
