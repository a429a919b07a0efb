package org.skep.runtime.docker.exec;

import com.github.dockerjava.api.exception.DockerException;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.TaskExit;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's attachment to the main process of a container. */
public final class DockerAttachSession extends ContainerSession {

    private static final Logger LOG = LoggerFactory.getLogger(DockerAttachSession.class);

    private final EngineGateway engine;
    private final String containerId;
    private final CompletionStage<TaskExit> exit;
    private final Runnable onConnected;
    private final Consumer<DockerAttachSession> onClosed;

    /**
     * @param exit completes when the container exits
     * @param onConnected called once the connection is open; from then on, the container can start without losing
     *     output
     */
    public DockerAttachSession(
            EngineGateway engine,
            String containerId,
            ExecOptions options,
            ExecSink sink,
            CompletionStage<TaskExit> exit,
            Runnable onConnected,
            Consumer<DockerAttachSession> onClosed) {
        super(options, sink, "docker-attach");
        this.engine = engine;
        this.containerId = containerId;
        this.exit = exit;
        this.onConnected = onConnected;
        this.onClosed = onClosed;
    }

    @Override
    void run() {
        try {
            try (ExecConnection execConnection =
                    ExecConnection.attach(engine, containerId, options.input(), options.terminal())) {
                inputWriter.open(execConnection);
                onConnected.run();
                execConnection.read((stream, data) -> {
                    if (!finished.get()) {
                        sink.output(stream, data);
                    }
                });
            }
            reportExit(exit.toCompletableFuture().get());
        } catch (DockerException e) {
            fail(EngineErrors.toLine(e));
        } catch (IOException e) {
            fail("the connection to the Docker Engine was lost: " + EngineErrors.toLine(e));
        } catch (InterruptedException | ExecutionException e) {
            LOG.debug("The attach session was closed", e);
        } catch (RuntimeException e) {
            LOG.warn("Cannot attach to container {}", containerId, e);
            fail(EngineErrors.toLine(e));
        } finally {
            inputWriter.cancel();
            onClosed.accept(this);
        }
    }

    private void reportExit(TaskExit result) {
        if (result.code() < 0) {
            fail(result.reason());
        } else if (markFinished()) {
            sink.ended(result.code());
        }
    }

    @Override
    boolean canResize() {
        return true;
    }

    /** Fails unless the container is running, so the task's controller applies the size again after the start. */
    @Override
    void sendResize(int columns, int rows) {
        engine.client().resizeContainerCmd(containerId).withSize(rows, columns).exec();
    }

    /** Ends the attachment because the program could not be started. */
    public void abort(String problem) {
        fail(problem);
        thread.interrupt();
        inputWriter.close();
    }

    /** Detaches. The container keeps running. */
    @Override
    public void close() {
        if (markFinished()) {
            thread.interrupt();
            inputWriter.close();
        }
    }
}
