package org.skep.shell.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.access.audit.Audit;
import org.skep.access.audit.AuditEvent;
import org.skep.access.users.UserScopes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScope;
import org.skep.api.command.StatusSource;
import org.skep.api.command.StillRunning;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.builtin.Builtin;
import org.skep.shell.builtin.Builtins;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.builtin.Interpreter;
import org.skep.shell.builtin.WatchBuiltin;
import org.skep.shell.command.BundleCall;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.command.CommandModel;
import org.skep.shell.command.CommandProvider;
import org.skep.shell.feature.ErrorHints;
import org.skep.shell.feature.FileListener;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;
import org.skep.shell.line.Variables;
import org.skep.shell.render.OutcomeRenderer;
import org.skep.shell.session.ShellSession;
import org.skep.template.Template;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Runs command lines, whether they come from the interactive prompt, a single SSH command or a script. */
@Component(service = Shell.class)
public final class Shell implements Interpreter {

    private static final Logger LOG = LoggerFactory.getLogger(Shell.class);

    /** The command that {@code --version} expands to. */
    private static final List<String> VERSION_COMMAND =
            List.of("version", "--format", "Skep version {{.Server.Version}}");

    private final CommandProvider commands;
    private final Audit audit;
    private final UserScopes scopes;
    private final List<CommandEntry> builtins = Builtins.all();
    private final MemoryBudget budget;
    private final OutcomeRenderer renderer;

    private volatile CachedIndex cachedIndex = new CachedIndex(List.of(), new CommandIndex(builtins));

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private volatile List<ErrorHints> errorHints = List.of();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private volatile List<FileListener> fileListeners = List.of();

    @Activate
    public Shell(
            @Reference CommandProvider commands,
            @Reference Audit audit,
            @Reference MemoryBudget budget,
            @Reference UserScopes scopes) {
        this.commands = commands;
        this.audit = audit;
        this.scopes = scopes;
        this.budget = budget;
        renderer = new OutcomeRenderer(budget);
    }

    /** Returns the exit status: 0, {@link #FAILED} or {@link #USAGE_ERROR}. */
    @Override
    public int run(String text, Variables variables, ShellSession session) throws InterruptedException {
        ShellLine line;
        try {
            line = ShellLine.parse(text, variables);
        } catch (SkepException e) {
            renderer.printError(e, session);
            auditCommand(session, recorder().commandWords(text), USAGE_ERROR, e.code(), Duration.ZERO);
            return USAGE_ERROR;
        }
        int status = 0;
        for (Pipeline pipeline : line.pipelines()) {
            if (status != 0 && pipeline.condition() == Pipeline.Condition.NEXT_LINE) {
                session.err().print("The remaining lines have not run.\n");
                break;
            }
            boolean shouldRun = switch (pipeline.condition()) {
                case ALWAYS, NEXT_LINE -> true;
                case AFTER_SUCCESS -> status == 0;
                case AFTER_FAILURE -> status != 0;
            };
            if (shouldRun) {
                status = runAudited(pipeline, session);
            }
            if (session.isExitRequested()) {
                break;
            }
        }
        return status;
    }

    @Override
    public List<String> check(String text, Variables variables, ShellSession session) throws InterruptedException {
        List<Pipeline> pipelines;
        try {
            pipelines = ShellLine.parse(text, variables).pipelines();
        } catch (SkepException e) {
            return List.of(e.line());
        }
        List<String> errors = new ArrayList<>();
        for (Pipeline pipeline : pipelines) {
            try (PreparedPipeline prepared = prepare(pipeline, session)) {
                errors.addAll(prepared.check(pipeline, session, this));
            } catch (UsageException e) {
                errors.add(e.getMessage());
            } catch (SkepException e) {
                errors.add(e.line());
            }
        }
        return errors;
    }

    private int runAudited(Pipeline pipeline, ShellSession session) throws InterruptedException {
        AtomicReference<String> recorded = new AtomicReference<>();
        long start = System.nanoTime();
        Result result = new Result(FAILED, "interrupted");
        try {
            // Ctrl-C may have arrived just as the previous command ended.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            result = runCatchingErrors(pipeline, session, recorded::set);
            return result.status();
        } finally {
            session.out().flush();
            String text = Objects.requireNonNullElseGet(
                    recorded.get(), () -> recorder().describe(pipeline));
            auditCommand(
                    session, text, result.status(), result.auditResult(), Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private void auditCommand(ShellSession session, String text, int status, String result, Duration duration) {
        audit.record(
                AuditEvent.command(session.user(), session.origin(), session.key(), text, status, result, duration));
    }

    private Result runCatchingErrors(Pipeline pipeline, ShellSession session, Consumer<String> recorded)
            throws InterruptedException {
        try {
            int status =
                    session.principal().<Integer, RuntimeException>run(() -> runPipeline(pipeline, session, recorded));
            return new Result(status, status == 0 ? "ok" : "failed");
        } catch (UsageException e) {
            renderer.printError(e.getMessage(), session);
            return new Result(USAGE_ERROR, e.code());
        } catch (ParameterException e) {
            // Commands throw this for invalid combinations of flags, which parsing does not detect.
            UsageException usageError = ArgumentParser.usageError(e);
            renderer.printError(usageError.getMessage(), session);
            return new Result(USAGE_ERROR, usageError.code());
        } catch (SkepException e) {
            if (Thread.interrupted()) {
                throw new StillRunning(e.line());
            }
            renderer.printError(e, session);
            // A syntax error in a command line or an invalid --format template counts as a usage error.
            boolean usageError = ShellLine.isSyntaxError(e) || Template.isWrong(e);
            return new Result(usageError ? USAGE_ERROR : FAILED, e.code());
        } catch (RuntimeException | LinkageError | StackOverflowError | AssertionError e) {
            LOG.error("a command failed unexpectedly", e);
            renderer.printError("internal error: " + e.getClass().getSimpleName() + " (see the daemon's log)", session);
            return new Result(FAILED, "INTERNAL");
        }
    }

    private int runPipeline(Pipeline pipeline, ShellSession session, Consumer<String> recorded)
            throws InterruptedException {
        // This reservation is for the filters and the flags. The command has its own reservation.
        try (MemoryBudget.Reservation memory = budget.open();
                PreparedPipeline prepared = prepare(pipeline, session)) {
            recorded.accept(prepared.recorded());
            if (prepared.hasFilters()) {
                memory.startOutput();
            }
            return prepared.run(pipeline, session, this::execute);
        }
    }

    private int execute(PreparedStage stage, ShellSession session) throws InterruptedException {
        try (MemoryBudget.Reservation memory = budget.open()) {
            if (stage.command() instanceof Builtin builtin) {
                return builtin.run(session, this);
            }
            HintedCommand hinted = new HintedCommand(stage.suggestions(), errorHints, session);
            int status = BundleCall.run((ShellCommand) stage.command(), running -> {
                Outcome outcome = hinted.run(running);
                if (!(outcome instanceof Outcome.Live)) {
                    memory.startOutput();
                }
                return renderer.render(outcome, session);
            });
            session.takeWrittenFiles()
                    .forEach(file -> fileListeners.forEach(listener -> listener.afterWrite(file, session)));
            return status;
        }
    }

    private PreparedPipeline prepare(Pipeline pipeline, ShellSession session) {
        CommandIndex index = commandIndex();
        PreparedPipeline prepared = new PreparedPipeline();
        UnreplacedTextCheck unreplaced = new UnreplacedTextCheck(pipeline);
        try {
            for (List<ShellWord> stage : pipeline.stages()) {
                prepared.add(prepare(SwarmctlCommand.translate(stage, session.atPrompt()), index, session, unreplaced));
            }
            unreplaced.warnings().forEach(warning -> warn(warning, session));
            return prepared;
        } catch (RuntimeException | Error e) {
            prepared.close();
            throw e;
        }
    }

    private PreparedStage prepare(
            List<ShellWord> stage, CommandIndex index, ShellSession session, UnreplacedTextCheck unreplaced) {
        List<String> typed = EchoBuiltin.markText(stage);
        List<String> words = typed.subList(Pipeline.countIgnoredWords(typed), typed.size());
        if (words.equals(List.of("--version")) || words.equals(List.of("-v"))) {
            words = VERSION_COMMAND;
        }
        Optional<CommandIndex.Match> match = match(index, words);
        if (match.isEmpty()) {
            return prepareGroupHelp(words, commandIndex(session), session);
        }
        CommandEntry entry = match.get().entry();
        requireRole(entry, session);
        CommandEntry.Lease lease = entry.open();
        try {
            CommandModel model = lease.model();
            CommandLine.ParseResult parsed =
                    ArgumentParser.parse(model, match.get().arguments(words));
            ParsedArguments received = new ParsedArguments(stage, model, parsed);
            new ValueFlagCheck(received, warning -> warn(warning, session)).run();
            if (lease.command() instanceof WatchBuiltin
                    && received.parameters().size() > 1
                    && stage.stream().anyMatch(word -> word.unreplaced().isPresent())) {
                // "watch" quotes these words for the command that it runs.
                prepare(received.parameters(), index, session, unreplaced)
                        .release()
                        .run();
            } else {
                unreplaced.check(received);
            }
            Object command =
                    parsed.isUsageHelpRequested() ? new HelpText(model.usage(session.width())) : lease.command();
            return new PreparedStage(
                    entry.name(),
                    command,
                    UnreplacedTextCheck.inputKind(model),
                    new RecordedCommand(model, parsed).text(),
                    new NameSuggestions(parsed.matchedArgs()),
                    lease::close);
        } catch (RuntimeException | Error e) {
            lease.close();
            throw e;
        }
    }

    static void warn(String warning, ShellSession session) {
        session.err().print("Warning: " + warning + "\n");
    }

    /** Finds unavailable commands too. */
    private Optional<CommandIndex.Match> match(CommandIndex index, List<String> words) {
        return index.match(words).or(() -> new CommandIndex(commands.unavailableEntries()).match(words));
    }

    private static PreparedStage prepareGroupHelp(List<String> words, CommandIndex index, ShellSession session) {
        List<String> names = words.stream()
                .filter(word -> !word.equals("--help") && !word.equals("-h"))
                .toList();
        if (names.isEmpty()) {
            return PreparedStage.help(CommandListing.overview(index, false, session));
        }
        List<CommandEntry> group = index.group(names, session.role());
        boolean helpFlagAbsentOrTrailing = names.size() == words.size() || words.indexOf("--help") == names.size();
        if (group.isEmpty() || !helpFlagAbsentOrTrailing) {
            throw UsageException.of(index.unknownCommandError(words, session.role()));
        }
        return PreparedStage.help(CommandListing.of(group, session.width()));
    }

    /** Reads the scope first, because a removed user has no limit, but fails the check of the role. */
    private void requireRole(CommandEntry entry, ShellSession session) {
        StackScope scope = scopes.scopeOf(session.user());
        session.principal().require(entry.role(), () -> "'" + entry.name() + "'");
        if (scope.isLimited() && !entry.stackScoped()) {
            throw scope.forbidden("run '" + entry.name() + "'");
        }
    }

    @Override
    public String help(List<String> typed, boolean all, ShellSession session) {
        List<String> words = typed.subList(Pipeline.countIgnoredWords(typed), typed.size());
        CommandIndex index = commandIndex(session);
        if (words.isEmpty()) {
            return CommandListing.overview(index, all, session);
        }
        Optional<CommandIndex.Match> match = match(commandIndex(), words);
        if (match.isPresent() && match.get().wordCount() == words.size()) {
            requireRole(match.get().entry(), session);
            return match.get().entry().withModel(model -> model.usage(session.width()));
        }
        List<CommandEntry> group = index.group(words, session.role());
        if (group.isEmpty()) {
            throw UsageException.of(index.unknownCommandError(words, session.role()));
        }
        return CommandListing.of(group, session.width());
    }

    @Override
    public CommandIndex commandIndex(ShellSession session) {
        return commandIndex().within(scopes.scopeOf(session.user()));
    }

    public CommandIndex commandIndex() {
        List<CommandEntry> entries = commands.entries();
        CachedIndex cached = cachedIndex;
        if (cached.entries() != entries) {
            List<CommandEntry> all = new ArrayList<>(entries);
            all.addAll(builtins);
            cached = new CachedIndex(entries, new CommandIndex(all));
            cachedIndex = cached;
        }
        return cached.index();
    }

    /** Returns the providers of the banner and the status line. */
    public List<StatusSource> statusSources(ShellSession session) {
        boolean limited = scopes.scopeOf(session.user()).isLimited();
        return commands.statusSources().stream()
                .filter(source -> !limited || source.stackScoped())
                .toList();
    }

    /** Returns the text of a line for the stored history. */
    public String recordedText(String line) {
        return new LineRecorder(commandIndex()).describe(line);
    }

    /** Also knows the names of unavailable commands. Listing those is slow, so this is only for refused lines. */
    private LineRecorder recorder() {
        List<CommandEntry> all = new ArrayList<>(commands.unavailableEntries());
        all.addAll(commands.entries());
        all.addAll(builtins);
        return new LineRecorder(new CommandIndex(all));
    }

    /** An index and the list of commands that it was built from. */
    private record CachedIndex(List<CommandEntry> entries, CommandIndex index) {}

    private record Result(int status, String auditResult) {}
}
