package org.skep.protocol.session;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.file.FilePiece;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;

/** The worker's end of an open session. All methods may be called from any thread and do not block. */
public interface WorkerSession extends AutoCloseable {

    /** Replaces this node's description on the manager. */
    void describe(NodeDescription description);

    /**
     * Reports task statuses.
     *
     * @return completes once the manager has stored them; fails if the session has ended
     */
    CompletionStage<Void> updateTaskStatus(List<TaskStatusUpdate> updates);

    /** Sends log lines to a subscriber. A message with {@code close} set ends this node's part of the subscription. */
    CompletionStage<Void> publishLogs(PublishLogsMessage message);

    /**
     * Opens the response stream for a request from the manager.
     *
     * @param requestId the ID of the request
     * @param input receives the manager's further messages; ends or fails when the manager cancels the request
     * @return the sink for responses; the first response carries the request ID
     */
    MessageSink<FromNode> converse(String requestId, MessageSink<ToNode> input);

    /** Like {@link #converse}, for large amounts of data, which must not delay heartbeats. */
    default MessageSink<FromNode> converseBulk(String requestId, MessageSink<ToNode> input) {
        return converse(requestId, input);
    }

    /**
     * Reads a chunk of a file that the managers hold.
     *
     * @return fails with a {@code SkepException} if this manager cannot provide the file now
     */
    CompletionStage<FilePiece> read(FileRequest request);

    /**
     * Notifies the manager, on a best-effort basis, that the session is about to close.
     *
     * @param leaving true if the node leaves the swarm; false if the daemon stops gracefully and its tasks keep running
     */
    void sayGoodbye(boolean leaving);

    /** Ends the session. The listener receives no further calls. */
    @Override
    void close();
}
