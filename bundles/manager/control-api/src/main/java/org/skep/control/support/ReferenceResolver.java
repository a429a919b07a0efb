package org.skep.control.support;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.store.Lookup;
import org.skep.store.View;

/** Resolves a user's reference to an object. Tries a full ID, then an exact name, then a unique prefix of an ID. */
public final class ReferenceResolver {

    private ReferenceResolver() {}

    /**
     * @param noun the kind of object, for error messages
     * @param name returns an object's name; the match is case-sensitive, although names are unique regardless of case
     * @throws SkepException {@code NOT_FOUND} or {@code AMBIGUOUS}
     */
    public static <T> T resolve(String noun, String reference, Lookup<T> table, Function<T, String> name) {
        if (reference.isBlank()) {
            throw SkepException.user("INVALID_ARGUMENT", noun + " name or ID must not be empty", "");
        }
        return findExact(reference, table, name)
                .orElseGet(() -> unique(noun, reference, table.withIdPrefix(reference)));
    }

    /** Like {@link #resolve}, without the prefix of an ID. */
    public static <T> T exact(String noun, String reference, Lookup<T> table, Function<T, String> name) {
        return findExact(reference, table, name).orElseThrow(() -> ControlErrors.notFound(noun, reference));
    }

    private static <T> Optional<T> findExact(String reference, Lookup<T> table, Function<T, String> name) {
        return table.get(reference)
                .or(() -> table.named(reference).filter(o -> name.apply(o).equals(reference)));
    }

    public static <T> T unique(String noun, String reference, List<T> matches) {
        return switch (matches.size()) {
            case 0 -> throw ControlErrors.notFound(noun, reference);
            case 1 -> matches.get(0);
            default -> throw ambiguous(noun, reference, matches.size(), "use a longer prefix of the ID");
        };
    }

    public static SkepException ambiguous(String noun, String reference, int matches, String hint) {
        return SkepException.user(
                "AMBIGUOUS",
                noun + " " + ErrorValues.sanitize(reference) + " is ambiguous (" + matches + " matches found)",
                hint);
    }

    /** Accepts no prefix of an ID: no command shows the IDs of volumes, so a match would be a mistyped name. */
    public static Volume volume(View view, String reference) {
        return view.volumes()
                .get(reference)
                .or(() -> view.volumes()
                        .named(reference)
                        .filter(volume -> Names.of(volume).equals(reference)))
                .filter(HostPaths::isVolume)
                .orElseThrow(() -> reference.isBlank()
                        ? SkepException.user("INVALID_ARGUMENT", "volume name or ID must not be empty", "")
                        : ControlErrors.notFound("volume", reference));
    }
}
