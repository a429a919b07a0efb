package org.skep.command.support.field;

import java.util.List;
import org.skep.command.support.completion.ConfigNames;
import org.skep.command.support.completion.Constraints;
import org.skep.command.support.completion.ImageNames;
import org.skep.command.support.completion.NetworkNames;
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;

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
