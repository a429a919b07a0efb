package org.skep.volumes.backup;

import java.util.List;
import java.util.Optional;
import org.skep.control.server.NodeCall;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ReachRequest;
import org.skep.volumes.node.BackupProblems;

/** Runs the {@code before} command of a backup. */
record BeforeCommand(VolumeRun member) {
    private static final int MAX_ERROR_OUTPUT = 300;

    /** @return false if no task could run the command */
    boolean run(Node node, List<String> command) throws InterruptedException {
        Optional<Task> task = new BeforeCommandTask(member.view()).find(member.volume(), node, member.rights());
        if (task.isEmpty()) {
            member.warn("the before command of volume " + member.name()
                    + " did not run, because no task writes to the volume; the snapshot is not consistent");
            return false;
        }
        member.showStep("running the before command");
        ExecStart.Builder start =
                ExecStart.newBuilder().setTaskId(task.get().getId()).addAllCommand(command);
        StringBuffer errors = new StringBuffer();
        try (NodeCall call = NodeCall.start(
                member.group().broker,
                node,
                ReachRequest.newBuilder().setExec(start).build(),
                message -> collectErrors(message.getExec(), errors))) {
            ExecOutput output =
                    member.group().await(call, member::checkNotEnded).getExec();
            if (output.getWhatCase() != ExecOutput.WhatCase.EXIT_CODE || output.getExitCode() != 0) {
                String errorOutput =
                        errors.toString().replaceAll("\\p{Cntrl}+", " ").strip();
                String reason =
                        output.hasProblem() ? output.getProblem().getMessage() : "exit status " + output.getExitCode();
                throw BackupProblems.withOutput(
                        "BEFORE_COMMAND_FAILED",
                        "the before command failed in task " + TaskNames.of(task.get()) + ": " + reason,
                        "try the command with \"task exec\"",
                        errorOutput);
            }
        }
        return true;
    }

    /** Keeps the end of the command's standard error, and returns whether the command has ended. */
    private static boolean collectErrors(ExecOutput output, StringBuffer errors) {
        errors.append(output.getErr().toStringUtf8()).delete(0, Math.max(0, errors.length() - MAX_ERROR_OUTPUT));
        return !output.hasOut() && !output.hasErr();
    }
}
