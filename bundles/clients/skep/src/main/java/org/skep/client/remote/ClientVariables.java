package org.skep.client.remote;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.skep.client.terminal.Prompter;

/**
 * The user's variables. They often hold credentials, so the daemon must request each value, and gets the value without
 * a question only if the user's own text has named the variable.
 */
final class ClientVariables {

    private static final String PUBLIC_NAMES = "TERM|NO_COLOR|TZ|HOME|COMPOSE_.*";
    private static final String CLIENT_NAMES = "SKEP_(PWD|TZ|SCREEN|ANSWERS|WINDOWS)";

    /** No file that refers to variables can be larger. */
    private static final int MAX_SCANNED_BYTES = 8 << 20;

    private static final int MAX_NAME_LENGTH = 256;

    private final Map<String, String> environment;
    private final Prompter prompter;
    private final Set<String> permitted = ConcurrentHashMap.newKeySet();

    ClientVariables(Map<String, String> environment, Prompter prompter) {
        this.environment = new HashMap<>(environment);
        this.environment.keySet().removeIf(name -> name.contains("=") || name.matches(CLIENT_NAMES));
        this.prompter = prompter;
    }

    /** Returns the variables that every session gets. */
    Map<String, String> sentWithRequest() {
        Map<String, String> sent = new HashMap<>(environment);
        sent.keySet().removeIf(name -> !name.matches(PUBLIC_NAMES));
        return sent;
    }

    Set<String> withheld() {
        return environment.keySet().stream()
                .filter(name -> !name.matches(PUBLIC_NAMES))
                .collect(Collectors.toSet());
    }

    String value(String name) throws IOException {
        if (!environment.containsKey(name)) {
            throw new IOException("the variable is not set");
        }
        if (!permitted.contains(name) && !prompter.confirm("The node requests your variable " + name + ". Allow?")) {
            throw new IOException("neither the command nor a file that the client has served names this variable: to"
                    + " permit access, run \"skep --allow-env " + name + "\"");
        }
        return environment.get(name);
    }

    void permitNamesIn(String text) {
        scanner().accept((text + " ").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a consumer of the chunks of one text, which permits the names in that text. An empty chunk is the last. */
    Consumer<byte[]> scanner() {
        return new Scanner();
    }

    private final class Scanner implements Consumer<byte[]> {

        private final StringBuilder word = new StringBuilder();
        private int scanned;

        @Override
        public void accept(byte[] chunk) {
            for (int i = 0; i < chunk.length && scanned < MAX_SCANNED_BYTES; i++, scanned++) {
                char next = (char) chunk[i];
                if (next < 128 && (Character.isLetterOrDigit(next) || next == '_')) {
                    word.append(word.length() < MAX_NAME_LENGTH ? String.valueOf(next) : "");
                } else if (next != 0) { // UTF-16 has a zero byte in each ASCII character.
                    endWord();
                }
            }
            if (chunk.length == 0) {
                endWord();
            }
        }

        private void endWord() {
            if (!word.isEmpty() && environment.containsKey(word.toString())) {
                permitted.add(word.toString());
            }
            word.setLength(0);
        }
    }
}
