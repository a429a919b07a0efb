package org.skep.shell.commands.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.ContainerLabels;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.Stacks;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.stack.StackChange;

/** Runs every command that waits against every kind of workload and behavior, with scripted tasks and a simulated clock. */
public abstract class ExitStatusTable {

    /** A command that is still waiting after this time hangs. */
    private static final long LIMIT_SECONDS = 900;

    private static final long SLOW_SECONDS = 300;

    /** The role of the service whose tasks show the behavior. The commands name the service {@code app}. */
    public enum Subject {
        SERVICE,
        JOB,
        /** {@code app} requires that {@code db} is healthy. */
        SERVICE_DEPENDENCY,
        /** {@code app} requires that the job {@code db} has completed. */
        JOB_DEPENDENCY,
        /** As {@link #JOB_DEPENDENCY}, but {@code db} is a service that is not restarted. */
        ONE_SHOT_DEPENDENCY,
        /** As {@link #SERVICE_DEPENDENCY}, but the update of {@code app} is held back, not its task. */
        UPDATE_DEPENDENCY;

        boolean isJob() {
            return this == JOB || this == JOB_DEPENDENCY;
        }

        boolean mustComplete() {
            return isJob() || this == ONE_SHOT_DEPENDENCY;
        }

        boolean isDependency() {
            return this != SERVICE && this != JOB;
        }
    }

    public enum Behavior {
        STARTS(""),
        SLOW(""),
        CANNOT_START("executable file not found"),
        REJECTED("no such image"),
        NO_NODE("no suitable node"),
        EXITS_EARLY("task: non-zero exit (3)"),
        UNHEALTHY("unhealthy container: connection refused");

        final String error;

        Behavior(String error) {
            this.error = error;
        }
    }

    public enum Command {
        SERVICE_CREATE("--name shop_app web"),
        SERVICE_UPDATE("--force shop_app"),
        SERVICE_SCALE("shop_app=1"),
        SERVICE_ROLLBACK("shop_app"),
        SERVICE_WAIT("shop_app"),
        SECRET_UPDATE("key content"),
        CONFIG_UPDATE("key content"),
        STACK_DEPLOY("--resolve-image never shop"),
        STACK_ROLLBACK("shop"),
        COMPOSE_UP_DETACH("-d"),
        COMPOSE_UP_WAIT("--wait"),
        COMPOSE_START(""),
        COMPOSE_RUN("-d app");

        final String arguments;

        Command(String arguments) {
            this.arguments = arguments;
        }

        public boolean isCompose() {
            return name().startsWith("COMPOSE");
        }
    }

    @TempDir
    Path directory;

    protected final FakeControl control = new FakeControl();
    protected final FakeSession session = new FakeSession().file("content", "new");
    private Instant now = Fakes.NOW;
    private Subject subject;
    private Behavior behavior;
    private Command command;
    private Service app;
    private Service db;

    protected abstract ShellCommand newCommand(Command commandUnderTest, InstantSource clock)
            throws ReflectiveOperationException;

    /** Returns the rows for the method {@code table} of a subclass. */
    protected static Stream<Arguments> rows(Predicate<Command> commands) {
        return Stream.of(Command.values())
                .filter(commands)
                .flatMap(command -> Stream.of(Subject.values())
                        .filter(subject -> applies(command, subject))
                        .flatMap(subject -> Stream.of(Behavior.values())
                                .map(behavior -> Arguments.of(command, subject, behavior))));
    }

    /** A Compose project has no jobs, and a one-off command has no update. */
    private static boolean applies(Command command, Subject subject) {
        return !(command.isCompose() && subject.isJob())
                && !(command == Command.COMPOSE_RUN && subject == Subject.UPDATE_DEPENDENCY);
    }

    private static boolean succeeds(Command command, Subject subject, Behavior behavior) {
        return switch (behavior) {
            case STARTS, SLOW -> true;
            case CANNOT_START, REJECTED, NO_NODE -> false;
            // A detached one-off command succeeds as soon as it has started.
            case EXITS_EARLY -> command == Command.COMPOSE_RUN && subject == Subject.SERVICE;
            // Compose leaves an unhealthy container running. That is enough unless something requires its health.
            case UNHEALTHY ->
                command.isCompose()
                        && (subject == Subject.ONE_SHOT_DEPENDENCY
                                || subject == Subject.SERVICE && command != Command.COMPOSE_UP_WAIT);
        };
    }

    @ParameterizedTest(name = "{0}: {1} {2}")
    @MethodSource("table")
    void exitsWithZeroOnlyIfTheWorkSucceeded(
            Command commandUnderTest, Subject subjectUnderTest, Behavior behaviorUnderTest) throws Exception {
        String error = run(commandUnderTest, subjectUnderTest, behaviorUnderTest);

        if (!succeeds(commandUnderTest, subjectUnderTest, behaviorUnderTest)) {
            assertThat(error).contains(behaviorUnderTest.error);
            if (subjectUnderTest.isDependency()) {
                assertThat(error).contains("shop_db").doesNotContain("waits until");
                assertThat(session.stderr()).contains("shop_app waits until shop_db");
            }
        } else {
            assertThat(error).isEmpty();
            assertThat(elapsed())
                    .as("seconds waited")
                    .isGreaterThanOrEqualTo(behaviorUnderTest == Behavior.SLOW ? SLOW_SECONDS : 1);
        }
    }

    /** @return the error of the command; empty if it succeeded */
    protected String run(Command commandUnderTest, Subject subjectUnderTest, Behavior behaviorUnderTest)
            throws IOException, ReflectiveOperationException {
        command = commandUnderTest;
        subject = subjectUnderTest;
        behavior = behaviorUnderTest;
        createServices();
        Path project = Files.createDirectory(directory.resolve("shop"));
        Files.writeString(project.resolve("compose.yaml"), "services: {app: {image: web}}");
        session.variable("SKEP_PWD", project.toString());
        control.nodes.add(Fakes.node());
        Annotations key = Annotations.newBuilder().setName("key").build();
        control.secrets.create(SecretSpec.newBuilder().setAnnotations(key).build());
        control.configs.create(ConfigSpec.newBuilder().setAnnotations(key).build());
        control.secrets.result =
                ContentUpdate.newBuilder().addServices(app.getId()).build();
        control.configs.result = control.secrets.result;
        control.changes = this::follow;
        try {
            Outcome outcome = CommandRunner.run(
                    newCommand(command, () -> now),
                    session,
                    Stream.of(commandUnderTest.arguments.split(" "))
                            .filter(word -> !word.isEmpty())
                            .toArray(String[]::new));
            return outcome instanceof Outcome.Text ? "" : CommandRunner.print(outcome);
        } catch (SkepException e) {
            return e.getMessage();
        }
    }

    private void createServices() {
        Service.Builder first = service("shop_app");
        Service.Builder second = service("shop_db");
        if (command.isCompose()) {
            for (Service.Builder service : List.of(first, second)) {
                TaskSpec.Builder task = service.getSpecBuilder().getTaskBuilder();
                task.getPlacementBuilder().addConstraints("node.id==" + Fakes.NODE);
                task.getContainerBuilder()
                        .putLabels(ContainerLabels.PROJECT, "shop")
                        .putLabels("com.docker.compose.service", "app");
            }
        }
        Service.Builder tested = subject.isDependency() ? second : first;
        if (subject.isJob()) {
            tested.getSpecBuilder()
                    .getReplicatedJobBuilder()
                    .setTotalCompletions(1)
                    .setMaxConcurrent(1);
        } else if (subject == Subject.ONE_SHOT_DEPENDENCY) {
            tested.getSpecBuilder().getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
        }
        if (subject.isDependency()) {
            first.getSpecBuilder()
                    .addDependsOn(ServiceDependency.newBuilder()
                            .setService("shop_db")
                            .setCondition(subject.mustComplete() ? Condition.COMPLETED : Condition.HEALTHY));
        }
        app = first.setPreviousSpec(first.getSpec()).build();
        db = second.build();
        for (Service service : subject.isDependency() ? List.of(app, db) : List.of(app)) {
            control.services.add(service);
            // "compose run" creates its own service, which the follower treats as app.
            if (command != Command.COMPOSE_RUN) {
                control.stacks.changes.add(StackChange.newBuilder()
                        .setAction(StackChange.Action.CREATE)
                        .setNoun("service")
                        .setName(service.getSpec().getAnnotations().getName())
                        .setId(service.getId())
                        .build());
            }
        }
    }

    private static Service.Builder service(String name) {
        Service.Builder service = Fakes.service(name, 1).toBuilder().setMeta(Fakes.meta(10, 0));
        service.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        return service;
    }

    /** Time passes while the command waits. */
    private Follower follow(String id) {
        return new Follower() {
            private boolean first = true;

            @Override
            public ServiceState next(Duration timeout) {
                now = first ? now : now.plus(timeout);
                first = false;
                assertThat(elapsed()).as("seconds until the command returns").isLessThan(LIMIT_SECONDS);
                return id.equals(db.getId()) || !subject.isDependency()
                        ? tested(subject.isDependency() ? db : app)
                        : dependent();
            }

            @Override
            public void close() {}
        };
    }

    private long elapsed() {
        return Duration.between(Fakes.NOW, now).toSeconds();
    }

    private long readyAt() {
        return behavior == Behavior.STARTS ? 2 : SLOW_SECONDS;
    }

    private ServiceState dependent() {
        if (succeeds(command, subject, behavior) && elapsed() > readyAt()) {
            return Fakes.serviceStatus(
                    now, app, task(app, 0, TaskState.RUNNING, readyAt() + 1, "").build());
        }
        String reason = "waits until shop_db " + (subject.mustComplete() ? "has completed" : "is healthy");
        if (subject == Subject.UPDATE_DEPENDENCY) {
            Service.Builder held = app.toBuilder();
            held.getUpdateStatusBuilder()
                    .setState(UpdateState.UPDATING)
                    .setStartedAt(Times.timestamp(Fakes.NOW))
                    .setHeldBack(true)
                    .setMessage("update " + reason);
            return Fakes.serviceStatus(now, held.build());
        }
        Task.Builder task = task(app, 0, TaskState.PENDING, 0, reason).clearNodeId();
        task.getStatusBuilder().setHeldBack(true);
        return Fakes.serviceStatus(now, app, task.build());
    }

    private ServiceState tested(Service service) {
        List<Task.Builder> tasks = switch (behavior) {
            case STARTS, SLOW -> List.of(succeeding(service));
            case NO_NODE ->
                List.of(task(service, 0, TaskState.PENDING, 0, behavior.error).clearNodeId());
            case CANNOT_START -> attempts(service, TaskState.STARTING, 1, TaskState.FAILED, 0);
            case REJECTED -> attempts(service, TaskState.PREPARING, 1, TaskState.REJECTED, 0);
            case EXITS_EARLY -> attempts(service, TaskState.RUNNING, 3, TaskState.FAILED, 3);
            case UNHEALTHY -> unhealthy(service);
        };
        return Fakes.serviceStatus(
                now, service, tasks.stream().map(Task.Builder::build).toArray(Task[]::new));
    }

    private Task.Builder succeeding(Service service) {
        if (elapsed() < readyAt()) {
            boolean works = subject.mustComplete() && elapsed() >= 1;
            return task(service, 0, works ? TaskState.RUNNING : TaskState.STARTING, 0, "");
        }
        return task(service, 0, subject.mustComplete() ? TaskState.COMPLETE : TaskState.RUNNING, readyAt(), "");
    }

    private List<Task.Builder> unhealthy(Service service) {
        if (!command.isCompose()) {
            return attempts(service, TaskState.STARTING, 90, TaskState.FAILED, 137);
        }
        if (subject.mustComplete() && elapsed() >= readyAt()) {
            return List.of(succeeding(service));
        }
        boolean oneOff = command == Command.COMPOSE_RUN && subject == Subject.SERVICE;
        // A one-off command has no health check.
        if (elapsed() < 90) {
            return List.of(task(service, 0, TaskState.STARTING, 0, ""));
        }
        Task.Builder task = task(service, 0, oneOff ? TaskState.RUNNING : TaskState.STARTING, 90, behavior.error);
        task.getStatusBuilder().setReason(oneOff ? TaskStatus.Reason.REASON_NONE : TaskStatus.Reason.UNHEALTHY);
        return List.of(task);
    }

    /** Tasks that each fail after some seconds, and are replaced after the restart delay if the policy allows. */
    private List<Task.Builder> attempts(Service service, TaskState live, long seconds, TaskState end, int exitCode) {
        List<Task.Builder> tasks = new ArrayList<>();
        long start = 0;
        for (int attempt = 0; ; attempt++) {
            if (elapsed() < start) {
                tasks.add(task(service, attempt, TaskState.READY, start, "").setDesiredState(TaskState.READY));
                return tasks;
            }
            if (elapsed() < start + seconds) {
                boolean launching = live == TaskState.RUNNING && elapsed() == start;
                tasks.add(task(service, attempt, launching ? TaskState.STARTING : live, start, ""));
                return tasks;
            }
            Task.Builder failed = task(service, attempt, end, start + seconds, behavior.error);
            failed.getStatusBuilder().getContainerBuilder().setExitCode(exitCode);
            tasks.add(failed);
            if (subject == Subject.ONE_SHOT_DEPENDENCY || command == Command.COMPOSE_RUN && !subject.isDependency()) {
                return tasks;
            }
            start += seconds + (5L << attempt);
        }
    }

    private static Task.Builder task(Service service, int attempt, TaskState state, long since, String error) {
        Task.Builder task = Fakes.task(service, 1, attempt, state).toBuilder();
        task.getStatusBuilder().setErr(error).setTimestamp(Fakes.ago(-since));
        return task;
    }
}
