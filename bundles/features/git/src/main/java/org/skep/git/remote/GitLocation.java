package org.skep.git.remote;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.SkepException;

/**
 * A directory of a branch or a tag of a remote repository, written as {@code URL#REF:DIR}.
 *
 * @param ref empty for the default branch
 * @param directory empty for the root
 */
public record GitLocation(String url, String ref, String directory) {

    private static final int MAX_LENGTH = 1000;
    private static final String USER = "\\w[\\w.-]*@";
    private static final String HOST = "([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:]+])";
    private static final String PORT = "(:\\d{1,5})?";
    private static final String PATH = "[\\w~/][\\w.~%+/@=-]*";
    private static final Pattern SUPPORTED_URL = Pattern.compile(
            "(https://|ssh://(" + USER + ")?)" + HOST + PORT + "/" + PATH + "|" + USER + HOST + ":" + PATH);
    private static final Pattern CREDENTIALS = Pattern.compile("(?i)(https?://[^/]*|ssh://[^/]*:[^/]*)@.*");

    /** Errors never repeat the URL, because the URL may contain a token. */
    public static GitLocation parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw invalid("the value has more than " + MAX_LENGTH + " characters", "");
        }
        String[] parts = text.split("#", 2);
        if (CREDENTIALS.matcher(parts[0]).matches()) {
            throw invalid(
                    "the URL contains a user name or a token",
                    "remove \"USER@\" from an HTTPS URL, and store USER:TOKEN in the secret of --git-secret");
        }
        if (!SUPPORTED_URL.matcher(parts[0]).matches()) {
            throw invalid(
                    "the value is not an HTTPS or SSH URL",
                    "use https://HOST/PATH, ssh://USER@HOST/PATH or USER@HOST:PATH, and optionally #REF:DIR");
        }
        String[] fragment = (parts.length > 1 ? parts[1] : "").split(":", 2);
        String ref = fragment[0];
        if (!ref.matches("[^\\p{C}\\s~^?*\\[\\\\]*") || ref.contains("..")) {
            throw invalid("'" + RemoteText.printable(ref) + "' is not the name of a branch or a tag", "");
        }
        List<String> segments = Stream.of((fragment.length > 1 ? fragment[1] : "").split("/"))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .toList();
        String directory = String.join("/", segments);
        if (segments.contains("..") || !directory.matches("\\P{C}*")) {
            throw invalid("'" + RemoteText.printable(directory) + "' is not a directory of the repository", "");
        }
        return new GitLocation(parts[0], ref, directory);
    }

    private static SkepException invalid(String cause, String hint) {
        return SkepException.user("INVALID_ARGUMENT", "invalid --git: " + cause, hint);
    }

    public boolean usesSsh() {
        return !url.startsWith("https://");
    }

    @Override
    public String toString() {
        return url
                + (ref.isEmpty() && directory.isEmpty() ? "" : "#" + ref)
                + (directory.isEmpty() ? "" : ":" + directory);
    }
}
