package org.skep.ingress.route;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.file.TextLines;
import org.skep.api.swarm.SecretValue;

/**
 * The lines {@code user:password} and {@code user:hash} of a secret.
 *
 * @param credentials the accepted texts {@code user:password}
 * @param hashes by user
 * @param ignored the problem of each line that permits no login
 */
public record PasswordList(List<SecretValue> credentials, Map<String, SecretValue> hashes, List<String> ignored) {

    private static final int MAX_USERS = 1_000;
    private static final int MAX_HASHED_USER_BYTES = 100;
    private static final String HINT = "; create the line with \"htpasswd -nB USER\"";

    /** Includes unsupported and damaged hashes, whose text must not become the password. */
    private static final Pattern HASH = Pattern.compile(
            "\\\\?\\${1,2}(apr1|2[abxy]?|[13567]|g?y|sha1|md5|scrypt|P|H|(argon2|pbkdf2|bcrypt)[\\w-]*)\\\\?\\$.*"
                    + "|\\{(?!PLAIN})([A-Z][A-Z0-9._-]+|(?i:s?sha|s?md[45]|[bs]?crypt|argon2|pbkdf2|noop)[\\w.@-]*)}.*");

    private static final Pattern LOCKED = Pattern.compile("([*!]+|\\*(LK|NP|LOCKED)\\*.*)(:.*)?");
    private static final Pattern HTDIGEST = Pattern.compile(".*:(\\p{XDigit}{32}){1,2}");

    private static final Pattern DES_HASH = Pattern.compile("[./A-Za-z0-9]{12}[.26AEIMQUYcgkosw]");

    /** @throws IOException names the first line that cannot be used, without the line's text */
    public static PasswordList parse(SecretValue content) throws IOException {
        PasswordList list = parseStored(content);
        if (!list.ignored.isEmpty()) {
            throw new IOException(list.ignored.get(0));
        }
        return list;
    }

    /** Ignores users without a usable password, because stored lists may have such lines. */
    static PasswordList parseStored(SecretValue content) throws IOException {
        List<String> lines = TextLines.of(content.reveal().getBytes(StandardCharsets.UTF_8));
        List<Line> users = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank() && !lines.get(i).strip().startsWith("#")) {
                users.add(Line.parse(i + 1, lines.get(i)));
            }
        }
        if (users.isEmpty() || users.size() > MAX_USERS) {
            throw new IOException("the secret has "
                    + (users.isEmpty() ? "no line user:password" : "more than " + MAX_USERS + " users"));
        }
        boolean htpasswd = users.stream().anyMatch(Line::isHashed);
        List<SecretValue> credentials = new ArrayList<>();
        Map<String, SecretValue> hashes = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        for (Line line : users) {
            try {
                if (!line.isHashed() && (htpasswd || !line.resemblesDesHash())) {
                    credentials.addAll(line.credentials());
                } else if (hashes.putIfAbsent(line.user(), line.hash()) != null) {
                    throw line.invalid("repeats a user; remove one of the lines");
                }
            } catch (IOException e) {
                ignored.add(e.getMessage());
            }
        }
        if (ignored.size() == users.size()) {
            throw new IOException(ignored.get(0));
        }
        return new PasswordList(List.copyOf(credentials), Map.copyOf(hashes), List.copyOf(ignored));
    }

    /** Describes the lines that a usable list ignores. */
    public static List<String> ignoredLines(SecretValue content) {
        try {
            return parseStored(content).ignored();
        } catch (IOException e) {
            // The route's status has this error.
            return List.of();
        }
    }

    /** Whether a line may be meant as a plain password, but counts as a hash of {@code htpasswd -d}. */
    public static boolean hasDesHash(SecretValue content) {
        try {
            return parseStored(content).hashes().values().stream()
                    .anyMatch(hash -> DES_HASH.matcher(hash.reveal()).matches());
        } catch (IOException e) {
            // The route's status has this error.
            return false;
        }
    }

    /** The user and the password have no spaces or quotes around them. */
    private record Line(int number, String text, String user, String password) {

        static Line parse(int number, String text) throws IOException {
            String[] fields = unquote(text).split(":", 2);
            Line line = new Line(number, text, unquote(fields[0]), fields.length < 2 ? "" : unquote(fields[1]));
            if (line.user.isEmpty() || line.password.isEmpty()) {
                throw line.invalid("is not user:password");
            }
            if (text.indexOf('\uFFFD') >= 0) {
                throw line.invalid("is not UTF-8");
            }
            return line;
        }

        private static String unquote(String text) {
            return text.strip().replaceFirst("^\"([^\"]+)\"$|^'([^']+)'$", "$1$2");
        }

        /** An exclamation mark before a hash locks the user. */
        boolean isHashed() {
            return HASH.matcher(password.replaceFirst("^!+", "")).matches();
        }

        boolean resemblesDesHash() {
            return DES_HASH.matcher(password.replaceAll("^!+|:.*", "")).matches();
        }

        List<SecretValue> credentials() throws IOException {
            if (LOCKED.matcher(password).matches()) {
                throw invalid("has a locked user; remove the line, or start the line with #");
            }
            if (HTDIGEST.matcher(password).matches()) {
                throw invalid("seems to come from htdigest, which is not supported" + HINT);
            }
            if (resemblesDesHash()) {
                throw invalid("seems to have a DES hash, which is not supported" + HINT);
            }
            // Spaces and quotes are usually not meant literally, but can be part of a password.
            return Stream.of(text, user + ":" + password.replaceFirst("^\\{PLAIN}([^:]+).*", "$1"))
                    .distinct()
                    .map(SecretValue::new)
                    .toList();
        }

        /** A Compose label doubles the dollar signs, and nginx permits a comment after another colon. */
        SecretValue hash() throws IOException {
            String hash = password.split(":", 2)[0].replace("$$", "$");
            if (hash.matches("[^=]*=*,[^=]+") && password.contains(":")) {
                throw invalid("has several users; put each user on a separate line");
            }
            if (HashFormat.of(hash).isEmpty()) {
                throw invalid("has a hash that is damaged, is not supported, or costs more than bcrypt at 14" + HINT);
            }
            if (user.getBytes(StandardCharsets.UTF_8).length > MAX_HASHED_USER_BYTES) {
                throw invalid("has a user name of more than " + MAX_HASHED_USER_BYTES + " bytes");
            }
            return new SecretValue(hash);
        }

        IOException invalid(String problem) {
            return new IOException("line " + number + " " + problem);
        }
    }
}
