package org.skep.api.command;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The settings in which an existing object differs from the object that a command with {@link IfNotExistsOption}
 * describes. Holds only the names of the settings, because values can be secret.
 */
public record Differences(List<String> settings) {

    public static final Differences NONE = new Differences(List.of());

    public Differences {
        settings = List.copyOf(settings);
    }

    public Differences compare(String setting, Object existing, Object requested) {
        return addIf(setting, !Objects.equals(existing, requested));
    }

    public Differences addIf(String setting, boolean differs) {
        return differs
                ? new Differences(
                        Stream.concat(settings.stream(), Stream.of(setting)).toList())
                : this;
    }

    /**
     * Prints a warning if there is a difference.
     *
     * @param object the kind and the name, such as {@code network backend}
     * @param hint how to change the object
     */
    public void warn(Session session, String object, String hint) {
        if (!settings.isEmpty()) {
            session.err()
                    .println("Warning: " + object + " already exists and was not changed, but differs in: "
                            + String.join(", ", settings) + " (" + hint + ")");
            session.err().flush();
        }
    }
}
