package org.skep.control;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.revision.Requester;

/** Task access: exec, resource usage and process lists for running tasks on any node. */
public interface TaskAccess {

    /** The error code for a command that does not exist in the task. */
    String COMMAND_NOT_FOUND = "COMMAND_NOT_FOUND";

    /** The error code for a command that exists but cannot be executed. */
    String COMMAND_NOT_EXECUTABLE = "COMMAND_NOT_EXECUTABLE";

    /**
     * Runs a command in a task and waits for the command to exit. The leader records an event for the start and for the
     * end.
     *
     * @param start the command and its task. The task is given as a full ID, a name, or a unique prefix of an ID;
     *     {@code SERVICE.SLOT} selects the running task of the slot. If {@code attach} is set, the user is attached to
     *     the task's main process until that process exits.
     * @return the exit status
     * @throws org.skep.api.SkepException {@code TASK_NOT_RUNNING}, {@code NODE_UNREACHABLE}, {@code LEADER_LOST},
     *     {@link #COMMAND_NOT_FOUND}, {@link #COMMAND_NOT_EXECUTABLE}, {@code EXEC_UNSUPPORTED} or {@code EXEC_FAILED}
     * @throws InterruptedException if the thread is interrupted; the command is killed if the runtime supports that
     */
    int exec(ExecStart start, Requester by, Console console) throws InterruptedException;

    /**
     * Returns the resource usage of tasks. Omits tasks that are not running, or whose nodes do not respond in time.
     *
     * @param taskIds full IDs
     */
    List<Usage> usage(List<String> taskIds) throws InterruptedException;

    /**
     * Lists the processes of a task, as {@code ps} shows them.
     *
     * @param task as for {@link #exec}
     * @param options options for {@code ps}; empty for the defaults
     * @throws org.skep.api.SkepException {@code TASK_NOT_RUNNING}, {@code NODE_UNREACHABLE},
     *     {@code PROCESSES_UNSUPPORTED} or {@code PROCESSES_UNKNOWN}
     */
    ProcessList processes(String task, String options) throws InterruptedException;

    /**
     * Supplies a command's input and receives its output. The methods are called on the thread that calls
     * {@link #exec}.
     */
    interface Console {

        /** Called once the task is resolved. From then on, any thread may send input. */
        void begin(ExecPlace place, Input input);

        /** Receives {@code out} and {@code err} messages only. May block to apply backpressure. */
        void output(ExecOutput output);
    }

    /** The input stream of a running command. */
    @FunctionalInterface
    interface Input {

        /**
         * Sends input. Input that the command no longer reads is dropped.
         *
         * @return completes when more input may be sent
         */
        CompletionStage<Void> send(ExecInput input);
    }
}
