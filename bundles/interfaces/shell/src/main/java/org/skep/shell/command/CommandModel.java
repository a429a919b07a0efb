package org.skep.shell.command;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.function.Function;
import org.skep.api.command.Candidates;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Recorded;
import org.skep.api.command.Secret;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The picocli model of one command instance: the options, the option types and the help text. */
public final class CommandModel {

    private static final String HELP = "--help";
    private static final String SHORT_HELP = "-h";

    /** The smallest width that picocli supports. */
    private static final int MIN_HELP_WIDTH = 55;

    /** Help text is wrapped at this width even on a wide terminal, because longer lines are hard to read. */
    private static final int MAX_HELP_WIDTH = 100;

    private final String name;
    private final Object command;
    private final CompletionFactory factory;
    private final CommandLine line;
    private final boolean acceptsSecrets;
    private boolean usageRendered;

    /** @param candidates returns the current values for a class named in {@code completionCandidates} */
    public CommandModel(String name, Object command, Function<Class<?>, List<String>> candidates) {
        this.name = name;
        this.command = command;
        this.factory = new CompletionFactory(candidates);
        // Disable picocli's variable interpolation. Only help text uses variables, and interpolating every name would
        // take most of the parse time.
        CommandSpec spec = createSpec().interpolateVariables(false);
        allowBooleanValues(spec);
        line = new CommandLine(spec)
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setStopAtPositional(command.getClass().isAnnotationPresent(OptionsFirst.class));
        acceptsSecrets = spec.args().stream().anyMatch(CommandModel::isSecret);
    }

    private CommandSpec createSpec() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(command, factory);
        spec.name(name);
        if (!spec.optionsMap().containsKey(HELP)) {
            boolean shortHelpInUse = spec.optionsMap().containsKey(SHORT_HELP);
            spec.addOption((shortHelpInUse ? OptionSpec.builder(HELP) : OptionSpec.builder(HELP, SHORT_HELP))
                    .type(boolean.class)
                    .usageHelp(true)
                    .description("Print usage")
                    .build());
        }
        spec.usageMessage().abbreviateSynopsis(true);
        return spec;
    }

    /** Makes boolean flags accept {@code --flag=false}, as Docker's do. By default, picocli rejects it. */
    private static void allowBooleanValues(CommandSpec spec) {
        for (OptionSpec option : List.copyOf(spec.options())) {
            boolean flag = option.type() == boolean.class || option.type() == Boolean.class;
            if (flag && option.arity().max() == 0 && !option.usageHelp() && option.group() == null) {
                spec.remove(option);
                spec.addOption(OptionSpec.builder(option)
                        .arity("0..1")
                        .hideParamSyntax(true)
                        .preprocessor(CommandModel::requireAttachedValue)
                        .build());
            }
        }
    }

    /**
     * A picocli preprocessor that lets a boolean flag take a value only after "=", so that {@code grep -i true}
     * searches for "true".
     *
     * @return false, so that picocli continues to parse the flag
     */
    private static boolean requireAttachedValue(
            Stack<String> words, CommandSpec spec, ArgSpec flag, Map<String, Object> state) {
        if (!"=".equals(state.get("separator"))) {
            words.push("true");
        }
        return false;
    }

    public Object command() {
        return command;
    }

    public CommandLine line() {
        return line;
    }

    public CommandSpec spec() {
        return line.getCommandSpec();
    }

    /** @param width the maximum line width; raised to the minimum that picocli supports */
    public String usage(int width) {
        // Use a new spec, so that the help shows "--flag" and not "--flag[=BOOL]".
        usageRendered = true;
        CommandSpec spec = createSpec();
        spec.usageMessage().width(Math.max(MIN_HELP_WIDTH, Math.min(width, MAX_HELP_WIDTH)));
        return new CommandLine(spec).getUsageMessage(Ansi.OFF);
    }

    public static boolean isSecret(ArgSpec argument) {
        return argument.userObject() instanceof AnnotatedElement element && element.isAnnotationPresent(Secret.class);
    }

    /** An option that has no field declares its value as not secret with the user object {@code Recorded.class}. */
    public static boolean isRecorded(ArgSpec argument) {
        return Recorded.class.equals(argument.userObject())
                || argument.userObject() instanceof AnnotatedElement element
                        && !isSecret(argument)
                        && (element.isAnnotationPresent(Recorded.class) || argument.completionCandidates() != null);
    }

    /**
     * Whether the command instance can be returned to the pool. An instance is not reused if the instance was bound to
     * a second spec to render help, or if the instance may hold a secret.
     */
    public boolean isReusable() {
        return !usageRendered && !acceptsSecrets;
    }

    private record CompletionFactory(Function<Class<?>, List<String>> candidates) implements CommandLine.IFactory {

        @Override
        @SuppressWarnings("unchecked")
        public <K> K create(Class<K> type) throws Exception {
            if (Candidates.class.isAssignableFrom(type)) {
                // picocli expects an Iterable<String>. The values are looked up on iteration.
                return (K) (Iterable<String>) () -> candidates.apply(type).iterator();
            }
            return CommandLine.defaultFactory().create(type);
        }
    }
}
