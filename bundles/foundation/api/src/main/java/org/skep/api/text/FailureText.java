package org.skep.api.text;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes a failure for logs, alerts and bug reports. The errors of tasks, health checks, commands and mounts can
 * quote passwords in any form, so a description has only known phrases.
 */
public final class FailureText {

    private static final int MAX_PHRASES = 3;
    private static final Pattern KNOWN_PHRASE = Pattern.compile(
            String.join(
                    "|",
                    "non-zero exit \\(\\d{1,3}\\)",
                    "exit (?:status|code) \\d{1,3}\\b",
                    "pre-start step \\d{1,2} failed",
                    "unhealthy",
                    "out of memory",
                    "no suitable node",
                    "insufficient resources",
                    "constraints not satisfied",
                    "no such image",
                    "cannot (?:pull|build|mount|run)",
                    "failed to mount",
                    "executable file not found",
                    "no such file or directory",
                    "permission denied",
                    "no space left",
                    "wrong password",
                    "already in use",
                    "connection refused",
                    "timed out",
                    "node [\\w.-]{1,253},? (?:which )?(?:is down|was removed)",
                    "error rate",
                    "the node has not returned from a reboot",
                    "commit [0-9a-f]{1,12} failed"),
            Pattern.CASE_INSENSITIVE);

    private FailureText() {}

    /**
     * Returns text such as {@code non-zero exit (1); see "service ps web"}.
     *
     * @param command the command that shows the whole error
     */
    public static String describe(String error, String command) {
        String phrases = KNOWN_PHRASE
                .matcher(String.valueOf(error))
                .results()
                .map(phrase -> phrase.group().replace(", which", ""))
                .distinct()
                .limit(MAX_PHRASES)
                .collect(Collectors.joining(", "));
        return (phrases.isEmpty() ? "" : phrases + "; ") + "see \"" + command + "\"";
    }
}
