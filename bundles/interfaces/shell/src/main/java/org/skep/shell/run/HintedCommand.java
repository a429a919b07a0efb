package org.skep.shell.run;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.ShellCommand;
import org.skep.shell.feature.ErrorHints;
import org.skep.shell.session.ShellSession;

/** Runs a command, and adds suggestions and the hints of features to the command's errors. */
record HintedCommand(NameSuggestions suggestions, List<ErrorHints> features, ShellSession session) {

    Outcome run(ShellCommand command) throws InterruptedException {
        try {
            Outcome outcome = command.run(session);
            return outcome instanceof Outcome.Several several
                    ? new Outcome.Several(
                            several.outcomes(),
                            several.failures().stream().map(this::addHints).toList())
                    : outcome;
        } catch (SkepException e) {
            throw addHints(e);
        }
    }

    private SkepException addHints(SkepException error) {
        return features.stream()
                .flatMap(feature -> feature.hint(error, session).stream())
                .findFirst()
                .map(hint -> error.hint().isEmpty() ? hint : error.hint() + "; " + hint)
                .map(hint -> new SkepException(error.kind(), error.code(), error.getMessage(), hint, error))
                .orElseGet(() -> suggestions.addTo(error, session));
    }
}
