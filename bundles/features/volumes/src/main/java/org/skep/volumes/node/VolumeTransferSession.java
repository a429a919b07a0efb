package org.skep.volumes.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.skep.agent.request.VolumeDirectories;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.volume.MarkerFile;
import org.skep.agent.volume.NodeVolumes;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.volume.VolumeTransfer;
import org.skep.protocol.volume.VolumeTransferOutput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one step of a volume's move on this node. The step is interrupted when the manager ends the request. */
final class VolumeTransferSession implements MessageSink<ToNode> {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeTransferSession.class);
    private static final int MAX_CHUNK_BYTES = 64 << 10;

    private final VolumeTransfer request;
    private final VolumeDirectories volumes;
    private final ExecutorService blockingExecutor;
    private final Inbox<ToNode> input = new Inbox<>();
    private final CompletableFuture<VolumeTransferOutput> result = new CompletableFuture<>();
    private final InterruptibleWork<VolumeTransferOutput> work;
    private volatile MessageSink<FromNode> responses;

    VolumeTransferSession(VolumeTransfer request, VolumeDirectories volumes, ExecutorService blockingExecutor) {
        this.request = request;
        this.volumes = volumes;
        this.blockingExecutor = blockingExecutor;
        this.work = new InterruptibleWork<>(this::run, problem("the copy was interrupted"), result::complete);
    }

    /** @return completes when the step has ended */
    CompletionStage<?> start(MessageSink<FromNode> responseStream) {
        responses = responseStream;
        blockingExecutor.execute(work);
        return result.thenAccept(last -> responses.take(message(last)).whenComplete((_, failure) -> responses.end()));
    }

    private VolumeTransferOutput run() throws InterruptedException {
        try {
            Rsync.requireInstalled();
            switch (request.getStep()) {
                case SEND -> send();
                case RECEIVE -> receive();
                case INSTALL -> whileUnused(this::install);
                case UNRECOGNIZED ->
                    throw SkepException.state(
                            ErrorCodes.NOT_SUPPORTED, "this version of Skep does not support the request", "");
            }
            return VolumeTransferOutput.newBuilder().setDone(true).build();
        } catch (SkepException e) {
            return problem(e.line());
        } catch (IOException e) {
            return problem(IoReasons.of(e));
        } catch (UncheckedIOException e) {
            return problem(IoReasons.of(e.getCause()));
        } catch (DependencyUnavailableException e) {
            return problem(e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("cannot copy volume {}", request.getName(), e);
            return problem("the copy failed unexpectedly; see the skepd log on that node");
        }
    }

    private void send() throws IOException, InterruptedException {
        Path directory = volumes.existing(request.getName());
        Timestamp start = Times.timestamp(Instant.now());
        if (request.getLast()) {
            volumes.whileUnused(request.getName(), () -> {});
        } else {
            // After this, the first write to a mapped page updates the file's modification time again.
            StagingDirectory.flush(directory);
        }
        VolumeTransferOutput.Builder started = VolumeTransferOutput.newBuilder().setStartedAt(start);
        if (request.getLast() && request.getStartedAt().getSeconds() > 0) {
            started.addAllStalePaths(new StalePaths(directory).findSince(Times.instant(request.getStartedAt())));
        }
        respond(started.build());
        copy(Rsync.sender(directory));
    }

    private void receive() throws IOException, InterruptedException {
        if (request.getFirst()) {
            volumes.createIfMissing(request.getName());
            whileUnused(this::prepare);
        }
        StagingDirectory staging = StagingDirectory.forMove(volumes.existing(request.getName()));
        new StalePaths(staging.path()).invalidate(request.getStalePathsList());
        copy(Rsync.receiver(staging.path()));
        if (!request.getLast()) {
            staging.invalidateFilesModifiedSince(Times.instant(request.getStartedAt()));
        }
        StagingDirectory.flush(staging.path());
    }

    private void prepare(StagingDirectory staging) throws IOException {
        if (NodeVolumes.hasContent(staging.volume())) {
            if (!request.getOverwrite()) {
                throw SkepException.state(
                        "VOLUME_EXISTS",
                        "volume " + request.getName() + " already has data in " + staging.volume(),
                        "");
            }
            new MarkerFile(staging.volume()).clear();
            DirectoryTree.delete(staging.volume());
            Files.createDirectory(staging.volume());
        }
        staging.reset("the volume", request.getRequiredBytes());
    }

    private void install(StagingDirectory staging) throws IOException {
        MarkerFile marker = new MarkerFile(staging.volume());
        marker.clear();
        staging.install();
        marker.write(request.getMarker().toBuilder().clearOutdatedAt().build());
    }

    private interface StagingAction {
        void run(StagingDirectory staging) throws IOException;
    }

    private void whileUnused(StagingAction action) throws InterruptedException {
        volumes.whileUnused(request.getName(), () -> {
            try {
                action.run(StagingDirectory.forMove(volumes.existing(request.getName())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Other threads serve the streams, because a thread that reads from a process cannot be interrupted. */
    private void copy(ProcessBuilder command) throws IOException, InterruptedException {
        Process rsync = ChildProcess.start(command);
        try {
            Future<String> error = blockingExecutor.submit(() -> firstError(rsync));
            Future<?> writer = blockingExecutor.submit(() -> writeInput(rsync.getOutputStream()));
            Future<?> reader = blockingExecutor.submit(() -> readOutput(rsync.getInputStream()));
            try {
                int status = rsync.waitFor();
                writer.cancel(true);
                reader.get();
                // Once the sender has started, it passes its errors to the receiver, which also knows its own.
                boolean leftToReceiver = request.getStep() == VolumeTransfer.Step.SEND
                        && error.get().isEmpty();
                if (!Rsync.succeeded(status, request.getLast()) && !leftToReceiver) {
                    throw SkepException.state(
                            "COPY_FAILED",
                            error.get().isEmpty() ? "rsync exited with status " + status : error.get(),
                            "");
                }
            } catch (ExecutionException e) {
                throw new IOException("the connection to the manager was lost", e);
            } finally {
                writer.cancel(true);
                reader.cancel(true);
            }
        } finally {
            ChildProcess.kill(rsync);
        }
    }

    /** Reads the standard error to its end, and returns the first line that is not blank. */
    private static String firstError(Process process) {
        return process.errorReader(StandardCharsets.UTF_8)
                .lines()
                .map(String::strip)
                .reduce("", (first, later) -> first.isEmpty() ? later : first);
    }

    private Void writeInput(OutputStream rsync) throws IOException, InterruptedException {
        try (rsync) {
            for (Optional<ToNode> next = input.next(); next.isPresent(); next = input.next()) {
                if (next.get().getVolumeData().isEmpty()) {
                    break;
                }
                // ByteString.writeTo would first copy the chunk.
                next.get().getVolumeData().newInput().transferTo(rsync);
                rsync.flush();
            }
        }
        return null;
    }

    private Void readOutput(InputStream rsync) throws IOException, InterruptedException {
        byte[] buffer = new byte[MAX_CHUNK_BYTES];
        try (rsync) {
            for (int count = rsync.read(buffer); count >= 0; count = rsync.read(buffer)) {
                respond(VolumeTransferOutput.newBuilder()
                        .setData(ByteString.copyFrom(buffer, 0, count))
                        .build());
            }
        }
        return null;
    }

    private void respond(VolumeTransferOutput output) throws IOException, InterruptedException {
        try {
            responses.take(message(output)).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IOException("the connection to the manager was lost", e);
        }
    }

    private static FromNode message(VolumeTransferOutput output) {
        return FromNode.newBuilder().setVolumeTransfer(output).build();
    }

    private static VolumeTransferOutput problem(String text) {
        return VolumeTransferOutput.newBuilder().setProblem(text).build();
    }

    @Override
    public CompletionStage<Void> take(ToNode message) {
        return input.take(message);
    }

    @Override
    public void end() {
        work.cancel();
        input.close();
    }

    @Override
    public void fail(RuntimeException cause) {
        end();
    }
}
