package org.skep.volumes.node;

import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.protocol.volume.BackupProblem;

/** Converts the failures of backups. The output of a user's command may have data, so it is not part of the message. */
public final class BackupProblems {

    private static final class CommandOutput extends Exception {

        private final String text;

        CommandOutput(String text) {
            super("the output of the command is omitted", null, false, false);
            this.text = text;
        }
    }

    private BackupProblems() {}

    public static SkepException withOutput(String code, String message, String hint, String output) {
        return new SkepException(ErrorKind.STATE, code, message, hint, new CommandOutput(output));
    }

    public static BackupProblem of(SkepException failure) {
        return BackupProblem.newBuilder()
                .setCode(failure.code())
                .setMessage(failure.getMessage())
                .setHint(failure.hint())
                .setOutput(failure.getCause() instanceof CommandOutput output ? output.text : "")
                .build();
    }
}
