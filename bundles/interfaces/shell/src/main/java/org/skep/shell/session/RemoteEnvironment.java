package org.skep.shell.session;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.shell.remote.RemoteClient;

/** The variables of a remote client. An environment holds credentials, so each value is requested when it is used. */
public final class RemoteEnvironment {

    /** Limits the heap for the values of one session. */
    private static final int MAX_CACHED_CHARACTERS = 1 << 20;

    private final RemoteClient client;
    private final Set<String> names;
    private final Map<String, String> cache = new ConcurrentHashMap<>();
    private final AtomicLong characters = new AtomicLong();

    /** @param names the variables that are set on the client, and whose values the request lacks */
    public RemoteEnvironment(RemoteClient client, Set<String> names) {
        this.client = client;
        this.names = Set.copyOf(names);
    }

    RemoteClient client() {
        return client;
    }

    Optional<String> get(String name) {
        if (!names.contains(name) || cache.containsKey(name)) {
            return Optional.ofNullable(cache.get(name));
        }
        try {
            String value = client.variable(name);
            if (characters.addAndGet(value.length()) <= MAX_CACHED_CHARACTERS) {
                cache.put(name, value);
            }
            return Optional.of(value);
        } catch (IOException e) {
            throw SkepException.user(
                    "VARIABLE_UNREADABLE", "cannot read the client's variable " + name + ": " + IoReasons.of(e), "");
        }
    }
}
