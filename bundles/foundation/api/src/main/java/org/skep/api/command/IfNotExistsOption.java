package org.skep.api.command;

import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The flag {@code --if-not-exists} of commands that create an object. Add it with picocli's {@code @Mixin}. */
public final class IfNotExistsOption {

    @Option(
            names = "--if-not-exists",
            description = "If the object exists, change nothing and succeed; warn if the object differs")
    private boolean set;

    public boolean isSet() {
        return set;
    }

    /** Returns the object that the command must keep. Without the flag, returns empty and skips the lookup. */
    public <T> Optional<T> existing(Supplier<Optional<T>> lookup) {
        return set ? lookup.get() : Optional.empty();
    }
}
