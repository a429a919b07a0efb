package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.skep.ingress.route.Passwords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the passwords of waiting requests with their hashes. The script {@code logins.lua} queues the requests in
 * HAProxy. One thread does the work, and pauses after each check, so guesses use at most a third of a processor.
 */
final class LoginChecker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LoginChecker.class);
    private static final long RETRY_MILLIS = 200;

    /** @param lists by {@link Passwords#hashesId} */
    private record Target(AdminSocket socket, Map<String, Passwords> lists) {}

    private volatile Target target;
    private Optional<Thread> thread = Optional.empty();

    /** Serves the running process while any list has hashes. Returns why the hashes cannot be checked. */
    synchronized Optional<String> serve(Haproxy haproxy, List<Passwords> passwords) throws IOException {
        Map<String, Passwords> lists = new HashMap<>();
        passwords.forEach(list -> list.hashesId().ifPresent(id -> lists.put(id, list)));
        Optional<AdminSocket> socket = lists.isEmpty() ? Optional.empty() : haproxy.findRunning();
        if (socket.isEmpty() || socket.get().run("end-login - - 0").startsWith("Unknown command")) {
            close();
            return socket.map(any -> "cannot check hashed passwords, because HAProxy was built without Lua");
        }
        target = new Target(socket.get(), lists);
        if (thread.isEmpty()) {
            thread = Optional.of(new Thread(this::run, "skep-ingress-logins"));
            thread.get().setDaemon(true);
            thread.get().start();
        }
        return Optional.empty();
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    checkNext(target.socket());
                } catch (IOException | RuntimeException e) {
                    // The message may quote a command, which has credentials.
                    LOG.debug("Cannot check logins: {}", e.getClass().getName());
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped checking logins");
        }
    }

    private void checkNext(AdminSocket socket) throws IOException, InterruptedException {
        for (List<String> login : socket.table("next-logins")) {
            long start = System.nanoTime();
            Passwords list = target.lists().get(login.get(0));
            int status = list == null ? 503 : matches(list, login.get(1)) ? 200 : 401;
            socket.run("end-login " + login.get(0) + " " + login.get(1) + " " + status);
            TimeUnit.NANOSECONDS.sleep(2 * (System.nanoTime() - start));
        }
    }

    private static boolean matches(Passwords list, String base64) {
        try {
            byte[] login = Base64.getDecoder().decode(base64);
            int colon = new String(login, StandardCharsets.ISO_8859_1).indexOf(':');
            return colon > 0
                    && list.matchesHash(
                            new String(login, 0, colon, StandardCharsets.UTF_8),
                            Arrays.copyOfRange(login, colon + 1, login.length));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public synchronized void close() {
        thread.ifPresent(Thread::interrupt);
        thread = Optional.empty();
    }
}
