package org.skep.shell.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Suggestions;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Model.ArgSpec;

/** Adds "did you mean" to the error about an object that does not exist, from the argument's completion candidates. */
record NameSuggestions(List<ArgSpec> arguments) {

    private static final int MAX_NAME_LENGTH = 128;

    SkepException addTo(SkepException error, ShellSession session) {
        // Scripts match the text of errors.
        if (!session.typed() && session.screen().isEmpty() || !error.code().equals(ErrorCodes.NOT_FOUND)) {
            return error;
        }
        List<String> words = List.of(error.getMessage().split("[\\s'\":]+"));
        return arguments.stream()
                .distinct()
                .filter(argument -> argument.completionCandidates() != null)
                .flatMap(argument -> argument.originalStringValues().stream()
                        .map(value -> value.split("=", 2)[0])
                        .filter(value -> value.length() <= MAX_NAME_LENGTH && words.contains(value))
                        .flatMap(value -> nearest(value, argument).stream()))
                .findFirst()
                .map(name -> new SkepException(
                        error.kind(), error.code(), error.getMessage(), "did you mean '" + name + "'?", error))
                .orElse(error);
    }

    private static Optional<String> nearest(String value, ArgSpec argument) {
        List<String> names = new ArrayList<>();
        argument.completionCandidates().forEach(names::add);
        return names.contains(value) ? Optional.empty() : Suggestions.nearest(value, names);
    }
}
