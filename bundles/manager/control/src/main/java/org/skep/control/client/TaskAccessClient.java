package org.skep.control.client;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.LeaderStub;
import org.skep.control.TaskAccess;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ExecAnswer;
import org.skep.protocol.control.ExecCall;
import org.skep.protocol.control.ExecMessage;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessQuestion;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.reach.UsageQuestion;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.rpc.RemoteErrors;
import org.skep.rpc.RpcExchange;

/**
 * Implements {@link TaskAccess} (exec, stats and top for tasks) with calls to the leader. A running exec session ends if the
 * leader that serves the session is lost.
 */
record TaskAccessClient(LeaderStub api) implements TaskAccess {

    @Override
    public int exec(ExecStart start, Requester by, Console console) throws InterruptedException {
        ExecCall call = ExecCall.newBuilder().setStart(start).setBy(by).build();
        Inbox<ExecAnswer> responses = new Inbox<>();
        MessageSink<ExecMessage> requests =
                RpcExchange.call(api.stub().getChannel(), ControlGrpc.getExecMethod(), CallOptions.DEFAULT, responses);
        try {
            requests.take(ExecMessage.newBuilder().setCall(call).build());
            return relayOutput(responses, requests, console);
        } catch (StatusRuntimeException e) {
            checkInterrupted();
            SkepException error = RemoteErrors.of(e);
            throw error.code().equals(ErrorCodes.LEADER_LOST)
                    ? SkepException.state(
                            ErrorCodes.LEADER_LOST,
                            "lost the connection to the task because the swarm leader changed or failed",
                            "run the command again")
                    : error;
        } finally {
            responses.close();
            requests.fail(Status.CANCELLED.asRuntimeException());
        }
    }

    private static int relayOutput(Inbox<ExecAnswer> responses, MessageSink<ExecMessage> requests, Console console)
            throws InterruptedException {
        for (Optional<ExecAnswer> next = responses.next(); next.isPresent(); next = responses.next()) {
            ExecAnswer response = next.get();
            if (response.hasPlace()) {
                console.begin(
                        response.getPlace(),
                        input -> requests.take(
                                ExecMessage.newBuilder().setInput(input).build()));
            } else if (response.getOutput().getWhatCase() == ExecOutput.WhatCase.EXIT_CODE) {
                return response.getOutput().getExitCode();
            } else {
                console.output(response.getOutput());
            }
        }
        throw SkepException.state("EXEC_FAILED", "the leader did not report the command's exit status", "");
    }

    @Override
    public List<Usage> usage(List<String> taskIds) throws InterruptedException {
        UsageQuestion request =
                UsageQuestion.newBuilder().addAllTaskIds(taskIds).build();
        return callInterruptibly(leader -> leader.getUsage(request)).getTasksList();
    }

    @Override
    public ProcessList processes(String task, String options) throws InterruptedException {
        ProcessQuestion request =
                ProcessQuestion.newBuilder().setTaskId(task).setOptions(options).build();
        return callInterruptibly(leader -> leader.getProcesses(request));
    }

    private <T> T callInterruptibly(LeaderStub.LeaderCall<T> request) throws InterruptedException {
        try {
            return api.call(request);
        } catch (SkepException e) {
            checkInterrupted();
            throw e;
        }
    }

    /**
     * Throws if the thread was interrupted, so that the caller sees the interrupt instead of the error that the
     * interrupt caused.
     */
    private static void checkInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
