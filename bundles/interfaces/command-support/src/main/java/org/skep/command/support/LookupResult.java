package org.skep.command.support;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.util.RequestMemory;
import org.skep.shell.budget.OutputSize;

/** The result of looking up several references: the objects found and the errors for the rest. */
public record LookupResult<T>(List<T> objects, List<SkepException> failures) {

    public static <T> LookupResult<T> of(List<String> references, Function<String, T> lookup) {
        List<T> objects = new ArrayList<>();
        List<SkepException> failures = new ArrayList<>();
        for (String reference : references) {
            T object;
            try {
                object = lookup.apply(reference);
            } catch (SkepException e) {
                failures.add(e);
                continue;
            }
            RequestMemory.current().reserve(OutputSize.ofTree(object));
            objects.add(object);
        }
        return new LookupResult<>(objects, failures);
    }

    /** Returns the output for the objects found, followed by the errors. */
    public Outcome outcome(Outcome output) {
        return failures.isEmpty() ? output : new Outcome.Several(List.of(output), failures);
    }
}
