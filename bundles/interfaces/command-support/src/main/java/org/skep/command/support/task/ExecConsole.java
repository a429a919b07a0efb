package org.skep.command.support.task;

import com.google.protobuf.ByteString;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.command.Session;
import org.skep.api.text.Secrecy;
import org.skep.control.TaskAccess;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;

/**
 * Connects a command that runs in a task to the user's standard streams or terminal. Records the command, the task and
 * the command's result in the audit log.
 */
final class ExecConsole implements TaskAccess.Console, AutoCloseable {

    private final Session session;
    private final boolean forwardsInput;
    private final boolean hasTty;
    private final Map<String, Object> auditDetails = new LinkedHashMap<>();
    private Optional<ExecInputPump> inputPump = Optional.empty();
    private Optional<Session.Keys> rawTerminal = Optional.empty();
    private boolean started;
    /** The result for the audit log. The initial value is recorded if the command is interrupted. */
    private Object result = "broken off";

    ExecConsole(Session session, List<String> command, boolean forwardsInput, boolean hasTty) {
        this.session = session;
        this.forwardsInput = forwardsInput;
        this.hasTty = hasTty;
        // Record only the program name, because the arguments may contain secrets.
        auditDetails.put("run", Secrecy.withoutArguments(String.join(" ", command)));
    }

    @Override
    public void begin(ExecPlace target, TaskAccess.Input commandInput) {
        started = true;
        auditDetails.put("task", target.getTaskName());
        auditDetails.put("taskId", target.getTaskId());
        auditDetails.put("node", target.getHostname());
        auditDetails.put("nodeId", target.getNodeId());
        session.audit("exec-start", auditDetails);
        if (forwardsInput && hasTty) {
            Session.Screen screen = session.screen().orElseThrow();
            Session.Keys rawKeys = screen.raw(() -> onResize(screen));
            rawTerminal = Optional.of(rawKeys);
            setInputPump(new ExecInputPump(rawKeys.in(), commandInput));
            onResize(screen);
        } else if (forwardsInput) {
            setInputPump(new ExecInputPump(session.in(), commandInput));
        }
    }

    private synchronized void setInputPump(ExecInputPump value) {
        inputPump = Optional.of(value);
    }

    /** Sends the new window size. Does nothing if the window is resized before the input pump exists. */
    private synchronized void onResize(Session.Screen screen) {
        inputPump.ifPresent(pump -> pump.resize(screen.width(), screen.height()));
    }

    @Override
    public void output(ExecOutput output) {
        if (output.hasErr()) {
            print(output.getErr(), session.err());
        } else {
            print(output.getOut(), session.out());
        }
    }

    private static void print(ByteString data, PrintStream to) {
        byte[] bytes = data.toByteArray();
        to.write(bytes, 0, bytes.length);
        to.flush();
    }

    /**
     * Sets the result for the audit log.
     *
     * @param status the exit status, or an error code if the command has no exit status
     */
    void setResult(Object status) {
        result = status;
    }

    /** Restores the terminal and records the result. */
    @Override
    public void close() {
        try {
            inputPump.ifPresent(ExecInputPump::close);
            rawTerminal.ifPresent(Session.Keys::close);
        } finally {
            if (started) {
                auditDetails.put("result", result);
                session.audit("exec-end", auditDetails);
            }
        }
    }
}
