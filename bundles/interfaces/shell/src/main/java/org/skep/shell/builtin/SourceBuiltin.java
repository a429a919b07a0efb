package org.skep.shell.builtin;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import org.skep.api.command.Secret;
import org.skep.api.command.StandardInput;
import org.skep.api.file.IoReasons;
import org.skep.shell.line.BatchReader;
import org.skep.shell.line.InlineInput;
import org.skep.shell.line.ScriptInput;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.VariableFile;
import org.skep.shell.line.Variables;
import org.skep.shell.model.EnvFile;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code source FILE}: runs the commands in a file and stops at the first failure. */
@Command(name = "source", description = "Run the commands in a file")
@StandardInput(StandardInput.Kind.SCRIPT)
final class SourceBuiltin implements Builtin {

    private static final int MAX_ERRORS = 1_000;

    @Option(names = "--keep-going", description = "Continue after a command fails")
    private boolean keepGoing;

    @Option(
            names = {"-e", "--echo"},
            description = "Print each command before running it")
    private boolean echo;

    @Secret
    @Option(
            names = "--var",
            paramLabel = "NAME[=VALUE]",
            description = "Replace the variable NAME in the file; the default value is the client's (repeatable)")
    private List<String> assignments = List.of();

    @Option(names = "--var-file", paramLabel = "FILE", description = "Read variables from an env file (repeatable)")
    private List<String> variableFiles = List.of();

    @Option(names = "--check", description = "Report errors in syntax, commands and flags, and run nothing")
    private boolean check;

    @Recorded
    @Parameters(paramLabel = "FILE", description = "File to run, or '-' for standard input")
    private String file;

    @Override
    public boolean hasSideEffects() {
        return true;
    }

    @Override
    public int run(ShellSession session, Interpreter shell) throws InterruptedException {
        if (check) {
            List<String> errors = check(session, shell);
            errors.forEach(error -> session.err().print("Error: " + error + "\n"));
            session.err().flush();
            return errors.isEmpty() ? 0 : Interpreter.USAGE_ERROR;
        }
        Variables variables = variables(session);
        // The script is read from standard input, so its commands must not consume that input.
        ShellSession scriptSession = file.equals("-") ? session.withoutInput() : session;
        AtomicInteger worstStatus = new AtomicInteger();
        forEachCommand(session, keepGoing ? Optional.empty() : Optional.of(variables), command -> {
            if (echo && !command.text().isBlank()) {
                session.out().print("swarm> " + InlineInput.mask(command.text()) + "\n");
            }
            int status = shell.run(command.text(), variables, scriptSession);
            boolean continues = status == 0 || keepGoing && !command.mayStartBlock();
            if (status != 0) {
                worstStatus.accumulateAndGet(status, Math::max);
                session.out().flush();
                session.err()
                        .print(location(command.line()) + " failed with exit status " + status
                                + (continues ? "\n" : "; stopped there\n"));
                session.err().flush();
            }
            return continues;
        });
        return worstStatus.get();
    }

    @Override
    public List<String> check(ShellSession session, Interpreter shell) throws InterruptedException {
        Variables variables = variables(session);
        List<String> errors = new ArrayList<>();
        forEachCommand(session, Optional.empty(), command -> {
            List<String> found = shell.check(command.text(), variables, session.withoutInput());
            found.forEach(error -> errors.add(location(command.line()) + ": " + error));
            if (errors.size() < MAX_ERRORS && (found.isEmpty() || !command.mayStartBlock())) {
                return true;
            }
            errors.add("the check stopped at " + location(command.line()));
            return false;
        });
        return errors;
    }

    private Variables variables(ShellSession session) {
        if (file.equals("-") && variableFiles.contains("-")) {
            throw SkepException.user(
                    ShellLine.INVALID, "--var-file and the batch cannot both be standard input", "use --var NAME");
        }
        if (assignments.isEmpty() && variableFiles.isEmpty()) {
            return Variables.NONE;
        }
        List<String> all = new ArrayList<>();
        variableFiles.forEach(name -> all.addAll(
                VariableFile.parse(name, session.readHidden(name, EnvFile.MAX_SIZE), session.environment())));
        all.addAll(assignments);
        return Variables.parse(all, session::environment);
    }

    private interface CommandHandler {
        /** Returns whether to continue with the next command. */
        boolean handle(BatchReader.Command command) throws InterruptedException;
    }

    /** @param syntaxCheck the variables with which a file must be valid before its first command is handled */
    private void forEachCommand(ShellSession session, Optional<Variables> syntaxCheck, CommandHandler handler)
            throws InterruptedException {
        session.beginFile(file);
        try (InputStream source = session.open(file);
                ScriptInput in = new ScriptInput(source)) {
            Optional<byte[]> content = in.peekFile(start -> syntaxCheck.isPresent());
            if (content.isPresent()) {
                requireValidSyntax(content.get(), syntaxCheck.orElseThrow());
            } else if (syntaxCheck.isPresent()) {
                session.err()
                        .print("WARNING! The batch has paused or is very large, so its commands run as they arrive,"
                                + " without a syntax check of the whole batch.\n");
                session.err().flush();
            }
            BatchReader reader = new BatchReader(new BufferedInputStream(in));
            Optional<BatchReader.Command> command = next(reader);
            while (command.isPresent() && handler.handle(command.get()) && !session.isExitRequested()) {
                command = next(reader);
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + file + ": " + IoReasons.of(e), "");
        } finally {
            session.endFile();
        }
    }

    private void requireValidSyntax(byte[] content, Variables variables) throws IOException {
        BatchReader reader = new BatchReader(new ByteArrayInputStream(content));
        Optional<BatchReader.Command> command = next(reader);
        while (command.isPresent() && !command.get().text().strip().equals("exit")) {
            try {
                ShellLine.parse(command.get().text(), variables);
            } catch (SkepException e) {
                throw SkepException.user(
                        e.code(),
                        e.getMessage() + "; see " + location(command.get().line()) + "; no command of the file has run",
                        e.hint());
            }
            command = next(reader);
        }
    }

    private Optional<BatchReader.Command> next(BatchReader reader) throws IOException {
        try {
            return reader.next();
        } catch (SkepException e) {
            throw SkepException.user(e.code(), location(reader.lineNumber()) + ": " + e.getMessage(), e.hint());
        }
    }

    private String location(int line) {
        return (file.equals("-") ? "" : file + ", ") + "line " + line;
    }
}
