package org.skep.client.ssh;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host with its settings from the SSH configuration.
 *
 * @param alias the name that the user typed
 * @param options the arguments of each option, by its name in lower case
 */
public record SshHost(String alias, int defaultPort, Map<String, List<String>> options, UserAccount account) {

    private static final Pattern TOKEN = Pattern.compile("%(.)|\\$\\{(\\w+)}|^~(?=$|[/\\\\])");

    Optional<String> option(String name) {
        return options.getOrDefault(name, List.of()).stream().findFirst();
    }

    /** Returns empty for the value {@code none} too. */
    Optional<String> unlessNone(String name) {
        return option(name).filter(value -> !value.equalsIgnoreCase("none"));
    }

    boolean isEnabled(String name) {
        return option(name).filter(value -> value.matches("(?i)yes|true")).isPresent();
    }

    String hostName() {
        return option("hostname").orElse("%h").replace("%h", alias).toLowerCase(Locale.ROOT);
    }

    int port() {
        return option("port").map(Integer::parseInt).orElse(defaultPort);
    }

    String user() {
        return option("user").orElse(account.name());
    }

    List<Path> files(String name, String... defaults) {
        return options.getOrDefault(name, List.of(defaults)).stream()
                .filter(file -> !file.equalsIgnoreCase("none"))
                .map(file -> account.home().getFileSystem().getPath(expand(file)))
                .toList();
    }

    /** Replaces {@code ~}, variables and the common tokens of OpenSSH. */
    String expand(String text) {
        return TOKEN.matcher(text)
                .replaceAll(token -> Matcher.quoteReplacement(
                        token.group(2) != null
                                ? account.environment().getOrDefault(token.group(2), "")
                                : valueOf(token.group(1) == null ? "d" : token.group(1))));
    }

    private String valueOf(String token) {
        return switch (token) {
            case "%" -> "%";
            case "d" -> account.home().toString();
            case "h" -> hostName();
            case "k" -> option("hostkeyalias").orElse(alias);
            case "n" -> alias;
            case "p" -> Integer.toString(port());
            case "r" -> user();
            case "u" -> account.name();
            default -> "%" + token;
        };
    }

    @Override
    public String toString() {
        return user() + "@" + (hostName().contains(":") ? "[" + hostName() + "]" : hostName()) + ":" + port();
    }
}
