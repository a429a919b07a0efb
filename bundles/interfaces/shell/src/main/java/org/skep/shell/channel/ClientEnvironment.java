package org.skep.shell.channel;

import java.util.Map;
import java.util.TreeMap;

/** Filters the environment variables that a client sends: drops values that are too long or contain a NUL character. */
public final class ClientEnvironment {

    /** The limit that Linux sets for a variable. */
    private static final int MAX_VALUE_LENGTH = 128 << 10;

    private ClientEnvironment() {}

    public static Map<String, String> of(Map<String, String> sent) {
        Map<String, String> accepted = new TreeMap<>();
        sent.forEach((name, value) -> {
            if (value != null && value.length() <= MAX_VALUE_LENGTH && value.indexOf('\0') < 0) {
                accepted.put(name, value);
            }
        });
        return accepted;
    }
}
