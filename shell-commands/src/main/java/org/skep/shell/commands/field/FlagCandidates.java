package org.skep.shell.commands.field;

import java.util.List;
import org.skep.control.Control;
import org.skep.shell.commands.completion.ConfigNames;
import org.skep.shell.commands.completion.Constraints;
import org.skep.shell.commands.completion.ImageNames;
import org.skep.shell.commands.completion.NetworkNames;
import org.skep.shell.commands.completion.SecretNames;

/** Completion candidates for the values of service flags. */
public record FlagCandidates(
        Iterable<String> networks,
        Iterable<String> configs,
        Iterable<String> secrets,
        Iterable<String> images,
        Iterable<String> constraints,
        Iterable<String> strategies) {

    static final FlagCandidates NONE =
            new FlagCandidates(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    public static FlagCandidates of(Control control, Iterable<String> strategies) {
        return new FlagCandidates(
                new NetworkNames(control),
                new ConfigNames(control),
                new SecretNames(control),
                new ImageNames(control),
                new Constraints(control),
                strategies);
    }
}
