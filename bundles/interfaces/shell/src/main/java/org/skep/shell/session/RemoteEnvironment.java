package org.skep.shell.session;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.shell.remote.RemoteClient;

/**
 * The variables of a remote client. A user's environment holds credentials, so the client sends a value only after a
 * command or a file has named the variable.
 */
public final class RemoteEnvironment {

    /** Limits the heap for the values that a client sends. */
    private static final int MAX_CHARACTERS = 1 << 20;

    private final RemoteClient client;
    private final Set<String> withheld;
    private final Map<String, String> values = new ConcurrentHashMap<>();
    private int characters;

    /** @param withheld the names of the variables that are set, and whose values the client has not sent yet */
    public RemoteEnvironment(RemoteClient client, Set<String> withheld) {
        this.client = client;
        this.withheld = Set.copyOf(withheld);
    }

    RemoteClient client() {
        return client;
    }

    /** Accepts the value of a withheld variable. Past the size limit, each use requests the value again. */
    public synchronized void add(String name, String value) {
        if (withheld.contains(name) && characters + value.length() <= MAX_CHARACTERS) {
            characters += value.length();
            values.put(name, value);
        }
    }

    Map<String, String> received() {
        return Map.copyOf(values);
    }

    Optional<String> get(String name) {
        if (!withheld.contains(name) || values.containsKey(name)) {
            return Optional.ofNullable(values.get(name));
        }
        try {
            return Optional.of(client.variable(name));
        } catch (IOException e) {
            throw SkepException.user(
                    "VARIABLE_UNREADABLE", "cannot read the client's variable " + name + ": " + IoReasons.of(e), "");
        }
    }
}
