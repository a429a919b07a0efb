package org.skep.agent;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.skep.api.SkepException;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.SessionListener;
import org.skep.protocol.session.WorkerSession;

/** A fake manager that sends the assignments of a test, and records the worker's reports. */
final class FakeManager implements Dispatcher {

    final List<NodeDescription> descriptions = new CopyOnWriteArrayList<>();
    final List<PublishLogsMessage> logs = new CopyOnWriteArrayList<>();
    final List<Boolean> goodbyes = new CopyOnWriteArrayList<>();

    /** The secrets and configs that are sent with the complete assignment set. */
    final List<Assignment> data = new CopyOnWriteArrayList<>();

    /** The contents of downloadable files, by digest. */
    final Map<String, ByteString> files = new ConcurrentHashMap<>();

    final AtomicInteger attempts = new AtomicInteger();
    private final Map<String, List<TaskStatus>> statuses = new ConcurrentHashMap<>();
    private final List<Task> assigned = new CopyOnWriteArrayList<>();
    private final Map<String, Responses> responsesByRequestId = new ConcurrentHashMap<>();
    private volatile Optional<SessionListener> listener = Optional.empty();
    private volatile boolean refusing;
    private volatile boolean refusingStatuses;
    private volatile boolean rejectingResponses;

    /** Makes status updates fail while the session stays open, as a full disk would. */
    void refuseStatuses(boolean value) {
        refusingStatuses = value;
    }

    /** Makes responses fail, as if their requests were cancelled. */
    void rejectResponses(boolean value) {
        rejectingResponses = value;
    }

    void refuse(boolean value) {
        refusing = value;
    }

    @Override
    public WorkerSession open(String nodeId, NodeDescription description, SessionListener opened) {
        attempts.incrementAndGet();
        if (refusing) {
            throw new IllegalStateException("no leader");
        }
        descriptions.add(description);
        // A concurrent assignment must not be followed by a complete list that lacks it.
        synchronized (assigned) {
            listener = Optional.of(opened);
            opened.session(SessionMessage.getDefaultInstance());
            opened.assignments(
                    message(AssignmentsMessage.Type.COMPLETE, assigned, AssignmentChange.AssignmentAction.UPDATE));
        }
        return new Session(opened);
    }

    boolean connected() {
        synchronized (assigned) {
            return listener.isPresent();
        }
    }

    void breakSession() {
        Optional<SessionListener> broken = listener;
        listener = Optional.empty();
        broken.ifPresent(present -> present.closed("connection lost"));
    }

    /** Simulates a change of the node's role or a manager's address. */
    void renewSession() {
        SessionListener renewed = listener.orElseThrow();
        listener = Optional.empty();
        renewed.renewed("the node is something else now");
    }

    void assign(Task task) {
        synchronized (assigned) {
            assigned.removeIf(known -> known.getId().equals(task.getId()));
            assigned.add(task);
            listener.ifPresent(present -> present.assignments(message(
                    AssignmentsMessage.Type.INCREMENTAL, List.of(task), AssignmentChange.AssignmentAction.UPDATE)));
        }
    }

    void remove(String taskId) {
        synchronized (assigned) {
            assigned.removeIf(known -> known.getId().equals(taskId));
            listener.ifPresent(present -> present.assignments(message(
                    AssignmentsMessage.Type.INCREMENTAL,
                    List.of(Task.newBuilder().setId(taskId).build()),
                    AssignmentChange.AssignmentAction.REMOVE)));
        }
    }

    /** Sends an arbitrary assignments message. */
    void sendAssignments(AssignmentsMessage message) {
        synchronized (assigned) {
            listener.orElseThrow().assignments(message);
        }
    }

    void subscribe(SubscriptionMessage message) {
        listener.orElseThrow().subscription(message);
    }

    /** Sends a request to the worker, and records its responses. */
    Responses request(ReachRequest.Builder request) {
        Responses responses = new Responses();
        String id = "r" + responsesByRequestId.size();
        responsesByRequestId.put(id, responses);
        listener.orElseThrow().reach(request.setId(id).build());
        return responses;
    }

    /** Records the worker's responses, and can simulate a slow reader. */
    static final class Responses implements MessageSink<FromNode> {
        final List<FromNode> heard = new CopyOnWriteArrayList<>();
        final CompletableFuture<MessageSink<ToNode>> toNode = new CompletableFuture<>();
        final CompletableFuture<Void> end = new CompletableFuture<>();
        volatile CompletableFuture<Void> taking = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Void> take(FromNode message) {
            heard.add(message);
            return taking;
        }

        @Override
        public void end() {
            end.complete(null);
        }

        @Override
        public void fail(RuntimeException cause) {
            end.completeExceptionally(cause);
        }

        void sendInput(ExecInput.Builder input) {
            toNode.join().take(ToNode.newBuilder().setExec(input).build());
        }

        String output() {
            StringBuilder output = new StringBuilder();
            heard.forEach(message -> output.append(message.getExec().getOut().toStringUtf8()));
            return output.toString();
        }

        ExecOutput last() {
            return heard.getLast().getExec();
        }
    }

    Optional<TaskStatus> status(String taskId) {
        List<TaskStatus> all = statuses.getOrDefault(taskId, List.of());
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    TaskState state(String taskId) {
        return status(taskId).map(TaskStatus::getState).orElse(TaskState.NEW);
    }

    List<TaskState> states(String taskId) {
        return statuses.getOrDefault(taskId, List.of()).stream()
                .map(TaskStatus::getState)
                .toList();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        logs.forEach(message -> message.getMessagesList()
                .forEach(line -> lines.add(line.getData().toStringUtf8().strip())));
        return lines;
    }

    private AssignmentsMessage message(
            AssignmentsMessage.Type type, List<Task> tasks, AssignmentChange.AssignmentAction action) {
        AssignmentsMessage.Builder message = AssignmentsMessage.newBuilder().setType(type);
        tasks.forEach(task -> message.addChanges(AssignmentChange.newBuilder()
                .setAction(action)
                .setAssignment(Assignment.newBuilder().setTask(task))));
        if (action == AssignmentChange.AssignmentAction.UPDATE) {
            data.forEach(
                    item -> message.addChanges(AssignmentChange.newBuilder().setAssignment(item)));
        }
        return message.build();
    }

    private final class Session implements WorkerSession {
        private final SessionListener sessionListener;

        Session(SessionListener sessionListener) {
            this.sessionListener = sessionListener;
        }

        private boolean isOver() {
            return listener.filter(present -> present == sessionListener).isEmpty();
        }

        @Override
        public void describe(NodeDescription description) {
            descriptions.add(description);
        }

        @Override
        public CompletionStage<Void> updateTaskStatus(List<TaskStatusUpdate> updates) {
            if (isOver()) {
                return CompletableFuture.failedFuture(new IllegalStateException("session is over"));
            }
            if (refusingStatuses) {
                return CompletableFuture.failedFuture(new IllegalStateException("the log cannot be written"));
            }
            updates.forEach(update -> statuses.computeIfAbsent(update.getTaskId(), id -> new CopyOnWriteArrayList<>())
                    .add(update.getStatus()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> publishLogs(PublishLogsMessage message) {
            logs.add(message);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public MessageSink<FromNode> converse(String requestId, MessageSink<ToNode> furtherMessages) {
            if (rejectingResponses) {
                throw SkepException.state("NOT_FOUND", "no such request: " + requestId, "");
            }
            Responses responses = responsesByRequestId.get(requestId);
            responses.toNode.complete(furtherMessages);
            return responses;
        }

        @Override
        public CompletionStage<FilePiece> read(FileRequest request) {
            return files.containsKey(request.getDigest())
                    ? CompletableFuture.completedFuture(FilePiece.newBuilder()
                            .setData(files.get(request.getDigest()).substring((int) request.getOffset()))
                            .build())
                    : CompletableFuture.failedFuture(SkepException.state("GONE", "the manager has lost it", ""));
        }

        @Override
        public void sayGoodbye(boolean leaving) {
            goodbyes.add(leaving);
        }

        @Override
        public void close() {
            synchronized (assigned) {
                if (!isOver()) {
                    listener = Optional.empty();
                }
            }
        }
    }
}
