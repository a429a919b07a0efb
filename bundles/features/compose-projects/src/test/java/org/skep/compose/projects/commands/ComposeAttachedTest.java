package org.skep.compose.projects.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.compose.projects.LogAttachment;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.Stacks;
import org.skep.control.TaskAccess;
import org.skep.control.status.ServiceState;
import org.skep.control.status.TaskStatuses;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.testing.FakeContainers;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeImages;

/** The exit status of {@code compose up} and {@code compose run} without {@code --detach}. */
@Timeout(60)
class ComposeAttachedTest {

    @TempDir
    Path directory;

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private Instant now = Fakes.NOW;

    @BeforeEach
    void createProject() throws IOException {
        Path project = Files.createDirectory(directory.resolve("shop"));
        Files.writeString(project.resolve("compose.yaml"), "services: {tests: {image: tests}, db: {image: db}}");
        session.variable("SKEP_PWD", project.toString());
        control.nodes.add(Fakes.node());
        control.afterServiceUpdate = () -> control.tasks.removeIf(TaskStatuses::isLive);
        follow(service -> control.tasks().ofService(service.getId()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--no-log-prefix", "--abort-on-container-exit", "--exit-code-from=tests"})
    void upFailsIfAContainerCannotStart(String flag) {
        Task task = task(created("tests", RestartCondition.NONE), 1, TaskState.FAILED, 0);
        control.tasks.add(Fakes.failed(task, "executable file not found"));

        assertThat(up(flag)).startsWith("exit 1: ").contains("executable file not found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--abort-on-container-exit", "--exit-code-from=tests"})
    void upReturnsTheExitCodeOfAContainerThatExitsEarly(String flag) {
        control.tasks.add(task(created("tests", RestartCondition.NONE), 1, TaskState.FAILED, 3));
        control.tasks.add(task(created("db", RestartCondition.NONE), 1, TaskState.RUNNING, 0));

        assertThat(up(flag)).isEqualTo("exit 3");
        assertThat(session.stderr()).contains("tests-1 exited with code 3", "Stopping shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--abort-on-container-exit", "--exit-code-from=tests"})
    void upReturnsTheExitCodeOfAContainerThatIsRestarted(String flag) {
        Service tests = created("tests", RestartCondition.ANY);
        control.tasks.add(task(tests, 1, TaskState.FAILED, 3));
        control.tasks.add(task(tests, 2, TaskState.RUNNING, 0));

        assertThat(up(flag)).isEqualTo("exit 3");
    }

    @Test
    void upFailsIfAnotherContainerExitsFirst() {
        control.tasks.add(task(created("tests", RestartCondition.NONE), 1, TaskState.RUNNING, 0));
        control.tasks.add(task(created("db", RestartCondition.NONE), 1, TaskState.COMPLETE, 0));

        assertThat(up("--exit-code-from=tests")).startsWith("exit 1: ").contains("was stopped before it exited");
    }

    @Test
    void upSucceedsIfExitCodeServiceCompletes() {
        control.tasks.add(task(created("tests", RestartCondition.NONE), 1, TaskState.COMPLETE, 0));
        control.tasks.add(task(created("db", RestartCondition.NONE), 1, TaskState.RUNNING, 0));

        assertThat(up("--exit-code-from=tests")).isEqualTo("exit 0");
    }

    @Test
    void aServiceWithoutReplicasDoesNotAbortUp() {
        Service idle = Fakes.service("idle", 0);

        assertThat(LogAttachment.triggersAbort(idle, List.of(), Fakes.NOW)).isFalse();
    }

    @Test
    void upRefusesAnExitCodeThatItCannotObserve() {
        assertThatThrownBy(() -> up("--exit-code-from=tests", "db")).hasMessageContaining("does not start");
        assertThatThrownBy(() -> up("--exit-code-from=tests", "-d")).hasMessageContaining("cannot be combined");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void runFailsIfTheTaskIsRejected() {
        follow(service -> List.of(Fakes.failed(task(service, 1, TaskState.REJECTED, 0), "no such mount source")));

        assertThatThrownBy(this::run).hasMessageContaining("no such mount source");
        assertThat(control.taskAccess.started).isEmpty();
        assertThat(control.services).isEmpty();
    }

    @Test
    void runFailsIfTheProgramIsNotFound() {
        follow(service -> List.of(task(service, 1, TaskState.STARTING, 0)));
        control.taskAccess.failure =
                Optional.of(SkepException.state(TaskAccess.COMMAND_NOT_FOUND, "check: not found", ""));

        assertThat(run()).startsWith("exit 127: ").contains("check: not found");
        assertThat(control.services).isEmpty();
    }

    @Test
    void runReturnsTheExitCodeOfItsProgram() {
        follow(service -> List.of(task(service, 1, TaskState.STARTING, 0)));
        control.taskAccess.status = 3;

        assertThat(run()).isEqualTo("exit 3");
        assertThat(control.services).isEmpty();
    }

    private String up(String... words) {
        ComposeUp up = new ComposeUp(
                control,
                List::of,
                List.of(new FakeImages()),
                new FakeFeatures(),
                List.of(new FakeContainers()),
                () -> now);
        return CommandRunner.print(CommandRunner.run(up, session, words));
    }

    private String run() {
        ComposeRun run = new ComposeRun(control, List::of, List.of(new FakeImages()), new FakeFeatures(), () -> now);
        return CommandRunner.print(CommandRunner.run(run, session, "tests", "check"));
    }

    /** A service that the deploy reports as created. */
    private Service created(String name, RestartCondition restart) {
        Service.Builder service = Fakes.service("shop_" + name, 1).toBuilder();
        service.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + Fakes.NODE);
        service.getSpecBuilder().getTaskBuilder().getContainerBuilder().putLabels(ContainerLabels.PROJECT, "shop");
        service.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(restart);
        control.services.add(service.build());
        control.stacks.changes.add(StackChange.newBuilder()
                .setAction(StackChange.Action.CREATE)
                .setNoun("service")
                .setName("shop_" + name)
                .setId(service.getId())
                .build());
        return service.build();
    }

    private static Task task(Service service, int generation, TaskState state, int exitCode) {
        Task.Builder task = Fakes.task(service, 1, generation, state).toBuilder();
        task.getStatusBuilder().setTimestamp(Fakes.ago(0));
        task.getStatusBuilder().getContainerBuilder().setExitCode(exitCode);
        return task.build();
    }

    /** Time passes while the command waits. */
    private void follow(Function<Service, List<Task>> tasks) {
        control.changes = id -> new Follower() {
            @Override
            public ServiceState next(Duration timeout) {
                now = now.plus(timeout);
                assertThat(now).as("the command returns").isBefore(Fakes.NOW.plusSeconds(900));
                Service service = control.services().get(id);
                return Fakes.serviceStatus(now, service, tasks.apply(service).toArray(Task[]::new));
            }

            @Override
            public void close() {}
        };
    }
}
