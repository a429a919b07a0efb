package org.skep.api.command;

import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The flag {@code --if-exists} of commands that remove objects. Add it with picocli's {@code @Mixin}. */
public final class IfExistsOption {

    @Option(
            names = "--if-exists",
            description = "Do not error if the object does not exist; an ID needs 6 or more characters")
    private boolean set;

    public boolean isSet() {
        return set;
    }

    /**
     * Returns the arguments to remove: all of them, or with the flag only those that exist. The check precedes the
     * removal, because a "not found" error of the removal can be about another object.
     */
    public List<String> select(List<String> references, Predicate<String> exists) {
        return set ? references.stream().distinct().filter(exists).toList() : references;
    }
}
