package org.skep.command.support.flag;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Declares Docker flags that Skep does not support, so that using one gives a specific error. */
public final class UnsupportedFlags {

    private UnsupportedFlags() {}

    /**
     * Adds the flags to a command, hidden from help and completion.
     *
     * @param flags each flag's names, such as {@code --driver -d}. A suffix, as in {@code --ipv4=true}, gives the
     *     default value, which is the only value that {@link #reject} allows
     */
    public static void add(CommandSpec command, boolean takeValue, String... flags) {
        for (String flag : flags) {
            command.addOption(option(names(flag), takeValue));
        }
    }

    /** Throws if one of the flags is set to anything but its default. */
    public static void reject(CommandSpec command, String... flags) {
        ParseResult parsed = command.commandLine().getParseResult();
        for (String flag : flags) {
            String name = names(flag).get(0);
            OptionSpec option = command.optionsMap().get(name);
            if (parsed.hasMatchedOption(option) && !isDefault(option.getValue(), flag)) {
                throw new ParameterException(command.commandLine(), errorMessage(name));
            }
        }
    }

    private static List<String> names(String flag) {
        return List.of(flag.split("=")[0].split(" "));
    }

    private static boolean isDefault(Object value, String flag) {
        List<?> values = value instanceof List<?> several ? several : List.of(value);
        return values.stream().allMatch(each -> flag.endsWith("=" + each));
    }

    private static OptionSpec option(List<String> names, boolean takesValue) {
        OptionSpec.Builder option =
                OptionSpec.builder(names.toArray(String[]::new)).hidden(true);
        return takesValue
                ? option.type(List.class)
                        .auxiliaryTypes(String.class)
                        .arity("1")
                        .build()
                : option.type(Boolean.class).arity("0").build();
    }

    private static String errorMessage(String name) {
        return name + " isn't supported yet";
    }
}
