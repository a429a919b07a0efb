package org.skep.client.ssh;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;

/**
 * The user's OpenSSH configuration. MINA's parser is not used, because that parser supports neither {@code Include} nor
 * {@code Match}.
 *
 * @param file replaces the user's and the machine's files, as with {@code ssh -F}
 */
public record SshConfig(UserAccount account, Optional<Path> file) {

    private static final Pattern ADDRESS =
            Pattern.compile("(?:ssh://)?(?:(\\w[\\w.@+-]*)@)?(?:(\\w[\\w.-]*)|\\[([\\w:.%]+)])(?::(\\d{1,5}))?/?");
    private static final Pattern LINE = Pattern.compile("\\uFEFF?\\s*(\\w+)\\s*[\\s=]\\s*(\\S.*?)\\s*");
    private static final Pattern WORD = Pattern.compile("#.*|\"([^\"]*)\"|'([^']*)'|((?:\\\\ |\\S)+)");
    private static final Set<String> REPEATABLE = Set.of("identityfile", "certificatefile");
    private static final int MAX_INCLUDE_DEPTH = 16;

    /**
     * @param address {@code [ssh://][USER@]HOST[:PORT]}
     * @throws IllegalArgumentException if the address has another form
     */
    public SshHost resolve(String address, int defaultPort) throws IOException {
        Matcher parts = ADDRESS.matcher(address.strip());
        if (!parts.matches() || parts.group(4) != null && !isPort(parts.group(4))) {
            throw new IllegalArgumentException("invalid host '" + address + "': use ssh://[USER@]HOST[:PORT]");
        }
        Map<String, List<String>> options = new HashMap<>();
        Optional.ofNullable(parts.group(1)).ifPresent(user -> options.put("user", List.of(user)));
        Optional.ofNullable(parts.group(4)).ifPresent(port -> options.put("port", List.of(port)));
        SshHost host =
                new SshHost(parts.group(2) != null ? parts.group(2) : parts.group(3), defaultPort, options, account);
        Path userDirectory = account.home().resolve(".ssh");
        if (file.isPresent()) {
            read(file.get(), userDirectory, host, 0);
        } else {
            include("config", userDirectory, host, 0);
            include("ssh_config", account.systemDirectory(), host, 0);
        }
        return host;
    }

    private static boolean isPort(String text) {
        return text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65_535;
    }

    /** Adds the options that apply to the host. The first value of an option wins. */
    private void read(Path path, Path includeBase, SshHost host, int depth) throws IOException {
        String text;
        try {
            text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IOException("cannot read " + path + ": " + IoReasons.of(e), e);
        }
        boolean applies = true;
        for (Matcher line :
                text.lines().map(LINE::matcher).filter(Matcher::matches).toList()) {
            String name = line.group(1).toLowerCase(Locale.ROOT);
            List<String> words = name.equals("proxycommand") ? List.of(line.group(2)) : words(line.group(2));
            if (name.equals("host")) {
                applies = matches(host.alias(), words);
            } else if (name.equals("match")) {
                applies = matchesCriteria(words.iterator(), host);
            } else if (applies && name.equals("include")) {
                for (String pattern : words) {
                    include(host.expand(pattern), includeBase, host, depth + 1);
                }
            } else if (applies && !words.isEmpty()) {
                if (name.equals("port") && !isPort(words.getFirst())) {
                    throw new IOException(path + " has the invalid port '" + words.getFirst() + "'");
                }
                host.options()
                        .merge(
                                name,
                                words,
                                (earlier, later) -> REPEATABLE.contains(name)
                                        ? Stream.concat(earlier.stream(), later.stream())
                                                .toList()
                                        : earlier);
            }
        }
    }

    /** Reads the files that exist. Only the last part of the pattern can have wildcards. */
    private void include(String pattern, Path base, SshHost host, int depth) throws IOException {
        if (depth > MAX_INCLUDE_DEPTH) {
            throw new IOException("cannot read the SSH configuration: " + pattern + " includes itself");
        }
        int nameStart = Math.max(pattern.lastIndexOf('/'), pattern.lastIndexOf('\\')) + 1;
        Path directory = base.resolve(pattern.substring(0, nameStart));
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern.substring(nameStart))) {
            found.forEach(files::add);
        }
        for (Path included :
                files.stream().filter(Files::isRegularFile).sorted().toList()) {
            read(included, base, host, depth);
        }
    }

    private static List<String> words(String text) {
        return WORD.matcher(text)
                .results()
                .filter(word -> !word.group().startsWith("#"))
                .map(word -> word.group(3) != null
                        ? word.group(3).replace("\\ ", " ")
                        : word.group().substring(1, word.group().length() - 1))
                .toList();
    }

    /** A criterion that this class does not support is false. */
    private boolean matchesCriteria(Iterator<String> words, SshHost host) throws IOException {
        while (words.hasNext()) {
            String word = words.next().toLowerCase(Locale.ROOT);
            String criterion = word.replaceFirst("^!", "");
            String argument = criterion.matches("all|final|canonical") || !words.hasNext() ? "" : words.next();
            List<String> patterns = List.of(argument.split(","));
            boolean holds = switch (criterion) {
                case "all", "final" -> true;
                case "host" -> matches(host.hostName(), patterns);
                case "originalhost" -> matches(host.alias(), patterns);
                case "user" -> matches(host.user(), patterns);
                case "localuser" -> matches(account.name(), patterns);
                case "exec" -> succeeds(host.expand(argument));
                default -> false;
            };
            if (holds == word.startsWith("!")) {
                return false;
            }
        }
        return true;
    }

    private boolean succeeds(String command) throws IOException {
        Process process = ChildProcess.start(account.shell(command).redirectOutput(ProcessBuilder.Redirect.DISCARD));
        process.getOutputStream().close();
        try {
            return process.waitFor() == 0;
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private static boolean matches(String name, List<String> patterns) {
        boolean matched = false;
        for (String pattern : patterns) {
            String glob = Pattern.quote(pattern.replaceFirst("^!", ""));
            if (name.matches("(?i)" + glob.replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q"))) {
                if (pattern.startsWith("!")) {
                    return false;
                }
                matched = true;
            }
        }
        return matched;
    }
}
