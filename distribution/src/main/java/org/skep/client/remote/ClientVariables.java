package org.skep.client.remote;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The user's variables. They often hold credentials, so a value is sent only when text for the daemon names the
 * variable.
 */
final class ClientVariables {

    private static final String PUBLIC_NAMES = "TERM|NO_COLOR|TZ|HOME|COMPOSE_.*";
    private static final String CLIENT_NAMES = "SKEP_(PWD|TZ|SCREEN|ANSWERS|WINDOWS)";

    /** No file that refers to variables can be larger. */
    private static final int MAX_SCANNED_BYTES = 8 << 20;

    private static final int MAX_NAME_LENGTH = 256;

    private final Map<String, String> all;
    private final Map<String, String> withheld;
    private final Map<String, String> initial = new HashMap<>();

    ClientVariables(Map<String, String> environment) {
        all = environment;
        withheld = new HashMap<>(environment);
        withheld.keySet().removeIf(name -> name.contains("=") || name.matches(CLIENT_NAMES));
        withheld.keySet().stream()
                .filter(name -> name.matches(PUBLIC_NAMES))
                .toList()
                .forEach(name -> initial.put(name, withheld.remove(name)));
    }

    /** Returns the variables that every session gets, and those that the command line names. */
    synchronized Map<String, String> forRequest(String commandLine) {
        Map<String, String> variables = new HashMap<>(initial);
        scanner(name -> variables.put(name, all.get(name)))
                .accept((commandLine + " ").getBytes(StandardCharsets.UTF_8));
        return variables;
    }

    synchronized Set<String> withheld() {
        return Set.copyOf(withheld.keySet());
    }

    synchronized boolean isWithheld(String name) {
        return withheld.containsKey(name);
    }

    String value(String name) {
        return all.getOrDefault(name, "");
    }

    /** Returns a consumer of the chunks of one text, which reports each withheld name. An empty chunk ends the text. */
    Consumer<byte[]> scanner(Consumer<String> onName) {
        return new Scanner(onName);
    }

    private synchronized boolean release(String name) {
        return withheld.remove(name) != null;
    }

    private final class Scanner implements Consumer<byte[]> {

        private final Consumer<String> onName;
        private final StringBuilder word = new StringBuilder();
        private int scanned;

        Scanner(Consumer<String> onName) {
            this.onName = onName;
        }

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
            if (!word.isEmpty() && release(word.toString())) {
                onName.accept(word.toString());
            }
            word.setLength(0);
        }
    }
}
