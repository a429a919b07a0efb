package org.skep.shell.builtin;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.shell.line.LineInput;
import org.skep.shell.line.ShellLine;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code source FILE}: runs the commands in a file and stops at the first failure. */
@Command(name = "source", description = "Run the commands in a file")
final class SourceBuiltin implements Builtin {

    @Option(names = "--keep-going", description = "Continue after a command fails")
    private boolean keepGoing;

    @Option(
            names = {"-e", "--echo"},
            description = "Print each command before running it")
    private boolean echo;

    @Parameters(paramLabel = "FILE", description = "File to run, or '-' for standard input")
    private String file;

    @Override
    public boolean hasSideEffects() {
        return true;
    }

    @Override
    public int run(ShellSession session, Interpreter shell) throws InterruptedException {
        session.beginFile(file);
        try {
            return runLines(session, shell);
        } finally {
            session.endFile();
        }
    }

    private int runLines(ShellSession session, Interpreter shell) throws InterruptedException {
        // The script is read from standard input, so its commands must not consume that input.
        ShellSession scriptSession = file.equals("-") ? session.withoutInput() : session;
        int worstStatus = 0;
        try (InputStream in = new BufferedInputStream(session.open(file))) {
            LineInput lines = new LineInput(in);
            int lineNumber = 0;
            int startLine;
            for (String line = readLine(lines, 1);
                    line != null && !session.isExitRequested();
                    line = readLine(lines, lineNumber + 1)) {
                startLine = ++lineNumber;
                StringBuilder command = new StringBuilder(line);
                // A backslash at the end of a line continues the command on the next line.
                while (ShellLine.isContinued(command.toString())) {
                    String continuation = readLine(lines, ++lineNumber);
                    if (continuation == null) {
                        break;
                    }
                    command.append('\n').append(continuation);
                }
                int status = runLine(command.toString(), scriptSession, shell);
                if (status != 0) {
                    worstStatus = Math.max(worstStatus, status);
                    reportFailure(session, startLine, status);
                    if (!keepGoing) {
                        return status;
                    }
                }
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + file + ": " + IoReasons.of(e), "");
        }
        return worstStatus;
    }

    private int runLine(String line, ShellSession session, Interpreter shell) throws InterruptedException {
        if (echo && !line.isBlank()) {
            session.out().print("swarm> " + line + "\n");
        }
        return shell.run(line, session);
    }

    private String readLine(LineInput lines, int lineNumber) throws IOException {
        try {
            return lines.nextCommand();
        } catch (SkepException e) {
            throw SkepException.user(
                    e.code(),
                    (file.equals("-") ? "" : file + ", ") + "line " + lineNumber + ": " + e.getMessage(),
                    e.hint());
        }
    }

    private void reportFailure(ShellSession session, int lineNumber, int status) {
        session.out().flush();
        String filePrefix = file.equals("-") ? "" : file + ", ";
        session.err()
                .print(filePrefix + "line " + lineNumber + " failed with exit status " + status
                        + (keepGoing ? "\n" : "; stopped there\n"));
        session.err().flush();
    }
}
