package org.skep.itests.bench.agents;

import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.itests.bench.agents.WorkerJoiner.Connector;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsRequest;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.DispatcherGrpc.DispatcherStub;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Platform;
import org.skep.protocol.PluginDescription;
import org.skep.protocol.Resources;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SessionRequest;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateTaskStatusRequest;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.session.HeartbeatInterval;

/**
 * A simulated worker that runs no real tasks. It communicates with its manager like a daemon, and reports each task as
 * accepted, preparing, starting and running: one state per report, and one report at a time. After losing its session,
 * it reconnects to a random manager with the backoff of a daemon.
 */
final class SimulatedAgent {

    private static final List<TaskState> TASK_STATES =
            List.of(TaskState.ACCEPTED, TaskState.PREPARING, TaskState.STARTING, TaskState.RUNNING);
    private static final long MIN_BACKOFF_MILLIS = 100;
    private static final long MAX_BACKOFF_MILLIS = 8_000;

    private final Connector connector;
    private final int number;
    private final ScheduledExecutorService scheduler;
    private final Progress progress;
    private final String bootId = UUID.randomUUID().toString();
    private final Set<String> knownTaskIds = new HashSet<>();

    /** The progress of tasks that are not running yet. */
    private final Map<String, Integer> nextStateByTask = new LinkedHashMap<>();

    private final Map<String, ManagedChannel> channels = new HashMap<>();

    private List<String> managers;
    private long backoffMillis;
    private boolean closed;

    SimulatedAgent(
            Connector connector, String manager, int number, ScheduledExecutorService scheduler, Progress progress) {
        this.connector = connector;
        this.managers = List.of(manager);
        this.number = number;
        this.scheduler = scheduler;
        this.progress = progress;
    }

    synchronized void open() {
        connect(managers);
    }

    private synchronized void connect(List<String> candidates) {
        if (!closed) {
            new Session(candidates.get(ThreadLocalRandom.current().nextInt(candidates.size()))).open();
        }
    }

    synchronized void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    private NodeDescription description() {
        return NodeDescription.newBuilder()
                .setHostname("agent" + number)
                .setBootId(bootId)
                .setPlatform(Platform.newBuilder().setOs("linux").setArchitecture("x86_64"))
                .setResources(
                        Resources.newBuilder().setNanoCpus(64_000_000_000L).setMemoryBytes(256L << 30))
                .setEngine(EngineDescription.newBuilder()
                        .setEngineVersion("0.1.0")
                        .addPlugins(PluginDescription.newBuilder()
                                .setType("Network")
                                .setName("overlay")))
                // an address from a range reserved for documentation
                .setNetworking(HostNetworking.newBuilder().setDataAddress("198.51.100." + number % 256))
                .build();
    }

    /** One session. Guarded by the agent's lock. */
    private final class Session {
        private final String manager;
        private final ManagedChannel channel;
        private final DispatcherStub dispatcher;
        private final Context.CancellableContext calls = Context.ROOT.withCancellation();
        private String id = "";
        private Duration heartbeatPeriod = Duration.ofSeconds(5);
        private Future<?> nextHeartbeat = CompletableFuture.completedFuture(null);
        private boolean established;
        private boolean reporting;
        private boolean ended;

        Session(String manager) {
            this.manager = manager;
            this.channel = channels.computeIfAbsent(manager, connector::connect);
            this.dispatcher = DispatcherGrpc.newStub(channel);
        }

        void open() {
            // The later calls start in this call's callbacks, and so inherit the context.
            calls.run(() -> dispatcher.session(
                    SessionRequest.newBuilder().setDescription(description()).build(), observer(this::onSession)));
        }

        private void onSession(SessionMessage message) {
            managers = message.getManagersList().stream()
                    .map(peer -> peer.getPeer().getAddr())
                    .toList();
            if (id.isEmpty()) {
                id = message.getSessionId();
                sendHeartbeats(PulseGrpc.newStub(channel)
                        .beat(observer(response -> heartbeatPeriod = Times.duration(response.getPeriod()))));
                dispatcher.assignments(
                        AssignmentsRequest.newBuilder().setSessionId(id).build(), observer(this::onAssignments));
            }
        }

        private void sendHeartbeats(StreamObserver<HeartbeatRequest> stream) {
            synchronized (SimulatedAgent.this) {
                if (!ended) {
                    stream.onNext(HeartbeatRequest.newBuilder().setSessionId(id).build());
                    nextHeartbeat = scheduler.schedule(
                            () -> sendHeartbeats(stream),
                            HeartbeatInterval.of(heartbeatPeriod).toMillis(),
                            TimeUnit.MILLISECONDS);
                }
            }
        }

        private void onAssignments(AssignmentsMessage message) {
            for (AssignmentChange change : message.getChangesList()) {
                if (change.getAssignment().hasTask()) {
                    onTask(change.getAssignment().getTask());
                }
            }
            if (!established && message.getNetworksTold()) {
                established = true;
                backoffMillis = 0;
                progress.sessionOpened();
            }
            reportStatus();
        }

        private void onTask(Task task) {
            if (task.getDesiredState() != TaskState.RUNNING) {
                progress.taskStopped();
            } else if (knownTaskIds.add(task.getId())) {
                nextStateByTask.put(task.getId(), 0);
                progress.taskAssigned();
            }
        }

        private void reportStatus() {
            if (reporting || nextStateByTask.isEmpty()) {
                return;
            }
            reporting = true;
            Map<String, Integer> batch = new LinkedHashMap<>(nextStateByTask);
            UpdateTaskStatusRequest.Builder request =
                    UpdateTaskStatusRequest.newBuilder().setSessionId(id);
            batch.forEach((taskId, step) -> request.addUpdates(
                    TaskStatusUpdate.newBuilder().setTaskId(taskId).setStatus(status(taskId, TASK_STATES.get(step)))));
            dispatcher.updateTaskStatus(request.build(), observer(response -> onStatusStored(batch)));
        }

        private TaskStatus.Builder status(String taskId, TaskState state) {
            TaskStatus.Builder status = TaskStatus.newBuilder()
                    .setState(state)
                    .setTimestamp(Times.timestamp(Instant.now()))
                    .setMessage(state.name().toLowerCase(Locale.ROOT))
                    .setBootId(bootId);
            if (state == TaskState.RUNNING) {
                status.getContainerBuilder().setContainerId(taskId.repeat(3).substring(0, 64));
            }
            return status;
        }

        private void onStatusStored(Map<String, Integer> batch) {
            reporting = false;
            int running = 0;
            for (Map.Entry<String, Integer> task : batch.entrySet()) {
                if (task.getValue() == TASK_STATES.size() - 1) {
                    nextStateByTask.remove(task.getKey());
                    running++;
                } else {
                    nextStateByTask.put(task.getKey(), task.getValue() + 1);
                }
            }
            progress.tasksRunning(running);
            reportStatus();
        }

        private void onLost() {
            ended = true;
            nextHeartbeat.cancel(false);
            calls.cancel(null);
            if (channel.getState(false) != ConnectivityState.READY) {
                channels.remove(manager).shutdownNow();
            }
            if (established) {
                progress.sessionLost();
            } else {
                backoffMillis = Math.min(MAX_BACKOFF_MILLIS, MIN_BACKOFF_MILLIS + 2 * backoffMillis);
            }
            List<String> others =
                    managers.stream().filter(other -> !other.equals(manager)).toList();
            scheduler.schedule(
                    () -> connect(others.isEmpty() ? managers : others),
                    ThreadLocalRandom.current().nextLong(backoffMillis + 1),
                    TimeUnit.MILLISECONDS);
        }

        private <T> StreamObserver<T> observer(Consumer<T> onMessage) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T message) {
                    whileOpen(() -> onMessage.accept(message));
                }

                @Override
                public void onError(Throwable failure) {
                    whileOpen(Session.this::onLost);
                }

                @Override
                public void onCompleted() {
                    // A manager ends a session with an error, so only a status report completes.
                }
            };
        }

        private void whileOpen(Runnable action) {
            synchronized (SimulatedAgent.this) {
                if (!ended && !closed) {
                    action.run();
                }
            }
        }
    }
}
