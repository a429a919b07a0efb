package org.skep.shell.run;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StandardInput.Kind;
import org.skep.api.file.IoReasons;
import org.skep.shell.builtin.Builtin;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.builtin.Interpreter;
import org.skep.shell.filter.PipeFilter;
import org.skep.shell.line.HereDocument;
import org.skep.shell.line.InlineYaml;
import org.skep.shell.line.LineInput;
import org.skep.shell.line.Pipeline;
import org.skep.shell.session.ShellSession;

/** Connects the stages of a pipeline: an optional {@code echo} as the input, a command, and filters. */
final class PreparedPipeline implements AutoCloseable {

    /** Runs a stage that is not a filter, and returns its exit status. */
    interface StageRunner {
        int run(PreparedStage stage, ShellSession session) throws InterruptedException;
    }

    /** @param command empty if the filters read standard input */
    private record Plan(ShellSession session, Optional<PreparedStage> command, List<PipeFilter> filters) {}

    private final List<PreparedStage> stages = new ArrayList<>();

    void add(PreparedStage stage) {
        stages.add(stage);
    }

    String recorded() {
        return stages.stream().map(PreparedStage::recorded).collect(Collectors.joining(" | "));
    }

    boolean hasFilters() {
        return stages.stream().anyMatch(stage -> stage.command() instanceof PipeFilter);
    }

    private Plan plan(Pipeline pipeline, ShellSession session) {
        // "... | grep --help" prints grep's help, but "service create --help | grep env" filters the help text.
        Optional<PreparedStage> helpRequest = stages.stream()
                .skip(1)
                .filter(stage -> stage.command() instanceof HelpText)
                .findFirst();
        if (helpRequest.isPresent()) {
            return new Plan(session, helpRequest, List.of());
        }
        Deque<PreparedStage> rest = new ArrayDeque<>(stages);
        Optional<HereDocument.Body> document = pipeline.document();
        if (stages.size() > 1
                && stages.get(0).command() instanceof EchoBuiltin echo
                && !(stages.get(1).command() instanceof PipeFilter)) {
            document = Optional.of(echo.asInput(pipeline.stages().get(0)));
            rest.removeFirst();
        }
        boolean readsCompose = rest.getFirst().input() == Kind.COMPOSE;
        Optional<String> input = document.map(
                body -> readsCompose ? InlineYaml.of(body).orElseGet(() -> withWarning(body, session)) : body.text());
        Optional<PreparedStage> command =
                rest.getFirst().command() instanceof PipeFilter ? Optional.empty() : Optional.of(rest.removeFirst());
        List<PipeFilter> filters = new ArrayList<>();
        for (PreparedStage stage : rest) {
            if (!(stage.command() instanceof PipeFilter filter)) {
                throw new UsageException(
                        "PIPE_INVALID",
                        "'" + stage.name()
                                + "' reads a pipe only from echo (grep, head, sort, tail and wc read any pipe)");
            }
            filters.add(filter);
        }
        return new Plan(input.map(session::withInput).orElse(session), command, filters);
    }

    private static String withWarning(HereDocument.Body body, ShellSession session) {
        Shell.warn("the values of variables are read as YAML, so '$', '#' and quotes can change a value", session);
        return body.text();
    }

    /** Returns the errors of the command lines that the pipeline would run. */
    List<String> check(Pipeline pipeline, ShellSession session, Interpreter shell) throws InterruptedException {
        Plan plan = plan(pipeline, session);
        connect(plan.filters(), session);
        return plan.command().map(PreparedStage::command).orElse(null) instanceof Builtin builtin
                ? builtin.check(plan.session(), shell)
                : List.of();
    }

    int run(Pipeline pipeline, ShellSession session, StageRunner runner) throws InterruptedException {
        Plan plan = plan(pipeline, session);
        if (plan.filters().isEmpty()) {
            return runner.run(plan.command().orElseThrow(), plan.session());
        }
        FilterChain pipe = connect(plan.filters(), session);
        if (plan.command().isEmpty()) {
            return filterStdin(pipe, plan.session());
        }
        PreparedStage stage = plan.command().get();
        ShellSession pipedSession = plan.session().withOutput(pipe.input());
        int commandStatus = stage.command() instanceof Builtin builtin && builtin.hasSideEffects()
                ? runner.run(stage, pipedSession)
                : runUntilSatisfied(stage, pipe, pipedSession, runner);
        pipedSession.out().flush();
        int filterStatus = pipe.end();
        return commandStatus != 0 ? commandStatus : filterStatus;
    }

    private static FilterChain connect(List<PipeFilter> filters, ShellSession session) {
        try {
            return new FilterChain(filters, text -> session.out().print(text + "\n"));
        } catch (SkepException e) {
            throw UsageException.of(e);
        }
    }

    /** Interrupts the command when a filter such as "head" needs no more input, because the command may never end. */
    private static int runUntilSatisfied(
            PreparedStage stage, FilterChain pipe, ShellSession pipedSession, StageRunner runner)
            throws InterruptedException {
        try {
            pipe.onSatisfied(Thread.currentThread()::interrupt);
            return runner.run(stage, pipedSession);
        } catch (InterruptedException e) {
            if (!pipe.isSatisfied()) {
                throw e;
            }
            return 0;
        } catch (SkepException e) {
            if (!pipe.isSatisfied() || !e.code().equals(ErrorCodes.INTERRUPTED)) {
                throw e;
            }
            return 0;
        } finally {
            pipe.onSatisfied(() -> {});
            if (pipe.isSatisfied()) {
                Thread.interrupted();
            }
        }
    }

    private static int filterStdin(FilterChain pipe, ShellSession session) throws InterruptedException {
        try {
            LineInput lines = new LineInput(session.in());
            for (String line = lines.next(); line != null && !pipe.isSatisfied(); line = lines.next()) {
                pipe.acceptLine(line);
            }
            return pipe.end();
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw SkepException.external("INPUT_FAILED", "cannot read standard input: " + IoReasons.of(e), "", e);
        }
    }

    @Override
    public void close() {
        stages.forEach(stage -> stage.release().run());
    }
}
