package org.skep.volumes.backup;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.VolumeBackupStepResult;

/** One request to a node, which may take long. Closing the call cancels the node's work. */
final class NodeCall implements MessageSink<FromNode>, AutoCloseable {
    private static final int MAX_ERROR_OUTPUT = 300;

    private final String nodeName;
    private final CompletableFuture<FromNode> result = new CompletableFuture<>();
    private volatile String errorOutput = "";
    private MessageSink<ToNode> requests;

    private NodeCall(String nodeName) {
        this.nodeName = nodeName;
    }

    static NodeCall start(NodeRequestBroker broker, Node node, ReachRequest.Builder request) {
        NodeCall call = new NodeCall(Names.of(node));
        call.requests = broker.ask(node.getId(), request.build(), call);
        return call;
    }

    /** Returns the node's last message, or empty after the timeout. */
    Optional<FromNode> await(Duration timeout) throws InterruptedException {
        try {
            return Optional.of(result.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw SkepException.external(
                    "NODE_UNREACHABLE", String.valueOf(e.getCause().getMessage()), "", e);
        }
    }

    /** Returns the result of a backup step, or throws the problem that the node reported. */
    VolumeBackupStepResult stepResult(FromNode response) {
        if (response.hasProblem()) {
            throw SkepException.state(
                    response.getProblem().getCode(),
                    "node " + nodeName + ": " + response.getProblem().getMessage(),
                    "");
        }
        if (!response.hasVolumeBackup()) {
            throw ended();
        }
        VolumeBackupStepResult step = response.getVolumeBackup();
        if (step.hasProblem()) {
            BackupProblem problem = step.getProblem();
            throw SkepException.state(
                    problem.getCode(), "node " + nodeName + ": " + problem.getMessage(), problem.getHint());
        }
        return step;
    }

    /** Returns the end of a command's standard error, as one line. */
    String errorOutput() {
        return errorOutput.replaceAll("\\p{Cntrl}+", " ").strip();
    }

    @Override
    public CompletionStage<Void> take(FromNode message) {
        ExecOutput output = message.getExec();
        if (output.getWhatCase() == ExecOutput.WhatCase.ERR) {
            String text = errorOutput + output.getErr().toStringUtf8();
            errorOutput = text.substring(Math.max(0, text.length() - MAX_ERROR_OUTPUT));
        } else if (output.getWhatCase() != ExecOutput.WhatCase.OUT) {
            result.complete(message);
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        result.completeExceptionally(ended());
    }

    @Override
    public void fail(RuntimeException cause) {
        result.completeExceptionally(cause);
    }

    @Override
    public void close() {
        requests.end();
    }

    private SkepException ended() {
        return SkepException.state("NODE_UNREACHABLE", "node " + nodeName + " ended the request without a result", "");
    }
}
