package org.skep.dispatcher;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.dispatcher.assignment.TaskStatusWriter;
import org.skep.dispatcher.logbroker.LogSubscriptions;
import org.skep.dispatcher.registry.SessionRegistry;
import org.skep.dispatcher.session.DisconnectNotice;
import org.skep.dispatcher.session.NodeSession;
import org.skep.files.SwarmFiles;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;

/** The session of the leader's own agent, which runs in this JVM. */
public final class LocalWorkerSession implements WorkerSession {

    private final NodeSession session;
    private final Loop loop;
    private final SessionRegistry sessions;
    private final TaskStatusWriter statuses;
    private final LogSubscriptions logs;
    private final NodeRequests nodeRequests;
    private final Supplier<Optional<SwarmFiles>> files;

    public LocalWorkerSession(
            NodeSession session,
            Loop loop,
            SessionRegistry sessions,
            TaskStatusWriter statuses,
            LogSubscriptions logs,
            NodeRequests nodeRequests,
            Supplier<Optional<SwarmFiles>> files) {
        this.session = session;
        this.loop = loop;
        this.sessions = sessions;
        this.statuses = statuses;
        this.logs = logs;
        this.nodeRequests = nodeRequests;
        this.files = files;
    }

    @Override
    public void describe(NodeDescription description) {
        loop.execute(() -> sessions.updateDescription(session, description, session.peer()));
    }

    @Override
    public CompletionStage<Void> updateTaskStatus(List<TaskStatusUpdate> updates) {
        return session.isOpen() ? statuses.add(session.nodeId(), updates) : sessionClosed();
    }

    @Override
    public CompletionStage<Void> publishLogs(PublishLogsMessage message) {
        return session.isOpen() ? logs.publish(session.nodeId(), message) : sessionClosed();
    }

    /** Accepts a request, such as exec, and returns the sink for the agent's responses. */
    @Override
    public MessageSink<FromNode> converse(String requestId, MessageSink<ToNode> toNode) {
        return nodeRequests.accept(session.nodeId(), requestId, toNode);
    }

    @Override
    public CompletionStage<FilePiece> read(FileRequest request) {
        try {
            return CompletableFuture.completedStage(FilePiece.newBuilder()
                    .setData(files.get()
                            .orElseThrow(() -> SkepException.state(
                                    ErrorCodes.FILE_MISSING,
                                    "the manager is still starting and cannot serve files yet",
                                    ""))
                            .read(request))
                    .build());
        } catch (SkepException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private static CompletionStage<Void> sessionClosed() {
        return CompletableFuture.failedStage(SkepException.state("SESSION_OVER", "the session is closed", ""));
    }

    /** Records the disconnect notice: whether the node is leaving the swarm or only stopping. */
    @Override
    public void sayGoodbye(boolean leaving) {
        loop.execute(() -> session.setDisconnectNotice(leaving ? DisconnectNotice.LEAVING : DisconnectNotice.STOPPING));
    }

    @Override
    public void close() {
        session.abandon();
        loop.execute(() -> sessions.onSessionClosed(session));
    }

    @Override
    public String toString() {
        return "the leader on this node";
    }
}
