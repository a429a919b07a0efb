package org.skep.shell.commands.user;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.skep.access.users.Ssh2PublicKey;
import org.skep.access.users.UserKey;
import org.skep.access.users.Users;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.shell.commands.TextFile;

/**
 * A public key from the command line or from a file.
 *
 * @param errorPrefix the file name and line number, for errors; empty for a key from the command line
 */
record PublicKeyLine(String errorPrefix, String text) {

    /** Enough for hundreds of keys. */
    private static final int MAX_FILE_SIZE = 64 * 1024;

    private static final Pattern KEY_LINE =
            Pattern.compile("(ssh|ecdsa|sk)-[a-z0-9@.-]+( .*)?|.* (ssh|ecdsa|sk)-\\S+ AAAA.*");

    /** @param words a key, which may be split at its spaces, or the name of a file with one key per line */
    static List<PublicKeyLine> read(List<String> words, Session session) {
        String text = String.join(" ", words);
        if (KEY_LINE.matcher(text).matches()) {
            return List.of(new PublicKeyLine("", text));
        }
        if (words.size() > 1) {
            throw SkepException.user(
                    "KEY_INVALID",
                    "the arguments are neither a public key nor a single file",
                    "expected a line such as 'ssh-ed25519 AAAA... me@host', a file, or '-'");
        }
        List<String> lines = TextFile.lines(session, text, MAX_FILE_SIZE);
        if (lines.stream().anyMatch(line -> line.contains("PRIVATE KEY") || line.startsWith("PuTTY-User-Key-File"))) {
            throw SkepException.user(
                    "KEY_INVALID",
                    "that is a private key, which must not be shared",
                    "add the public key, from the file that ends in .pub, or from \"Save public key\" in PuTTYgen");
        }
        List<PublicKeyLine> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.equals(Ssh2PublicKey.BEGIN)) {
                PublicKeyLine start = new PublicKeyLine(TextFile.errorPrefix(text, i + 1), line);
                List<String> block = lines.stream()
                        .skip(i + 1L)
                        .map(String::strip)
                        .takeWhile(each -> !each.equals(Ssh2PublicKey.END))
                        .toList();
                keys.add(
                        new PublicKeyLine(start.errorPrefix, start.withErrorPrefix(() -> Ssh2PublicKey.toLine(block))));
                i += block.size() + 1;
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(new PublicKeyLine(TextFile.errorPrefix(text, i + 1), line));
            }
        }
        if (keys.isEmpty()) {
            throw SkepException.user("KEY_INVALID", "there is no public key in " + text, "");
        }
        return keys;
    }

    UserKey parse() {
        return withErrorPrefix(() -> UserKey.parse(text));
    }

    UserKey addTo(Users users, String name) {
        return withErrorPrefix(() -> users.addKey(name, text));
    }

    private <T> T withErrorPrefix(Supplier<T> action) {
        try {
            return action.get();
        } catch (SkepException e) {
            throw new SkepException(e.kind(), e.code(), errorPrefix + e.getMessage(), e.hint(), e);
        }
    }
}
