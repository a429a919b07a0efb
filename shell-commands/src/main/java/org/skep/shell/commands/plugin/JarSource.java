package org.skep.shell.commands.plugin;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.util.Sha256;
import org.skep.daemon.MavenRepository;
import picocli.CommandLine.Option;

/** Reads a plug-in's jar from a file, a URL or a Maven repository, and checks the jar's digest. */
final class JarSource {

    static final String HELP = "JAR file, URL, mvn:GROUP/ARTIFACT/VERSION, or '-' for standard input";

    private static final int MAX_SIZE = 64 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern COORDINATES = Pattern.compile("mvn:(\\w[\\w.-]*)/(\\w[\\w.-]*)/(\\w[\\w.+-]*)");

    @Recorded
    @Option(
            names = "--sha256",
            paramLabel = "DIGEST",
            description = "Expected SHA-256 digest of each JAR file, in order; required for plain HTTP")
    private List<String> digests = List.of();

    /** Returns the location for messages, without a query, which may contain a token. */
    static String name(String location) {
        return location.split("\\?", 2)[0];
    }

    /** Returns the jars by {@link #name}, in order. */
    Map<String, byte[]> read(List<String> locations, MavenRepository repository, Session session)
            throws InterruptedException {
        if (!digests.isEmpty() && digests.size() != locations.size()) {
            throw invalid("the numbers of files and of --sha256 flags differ", "repeat --sha256 for each file");
        }
        Map<String, byte[]> jars = new LinkedHashMap<>();
        for (int i = 0; i < locations.size(); i++) {
            String name = name(locations.get(i));
            // URLs may differ only in their queries.
            jars.put(
                    jars.containsKey(name) ? name + " (file " + (i + 1) + ")" : name,
                    read(locations.get(i), digests.isEmpty() ? null : digests.get(i), repository, session));
        }
        return jars;
    }

    private byte[] read(String location, String digest, MavenRepository repository, Session session)
            throws InterruptedException {
        byte[] jar = location.matches("(https?://|mvn:).*")
                ? download(toUrl(location, repository))
                : session.read(location, MAX_SIZE);
        String actual = HexFormat.of().formatHex(Sha256.of(jar));
        if (digest != null && !actual.equalsIgnoreCase(digest.replaceFirst("^sha256:", ""))) {
            throw SkepException.user(
                    "DIGEST_MISMATCH",
                    name(location) + " has the SHA-256 digest " + actual + ", not '" + digest + "'",
                    "nothing has changed; check the digest with the publisher");
        }
        return jar;
    }

    private byte[] download(URI url) throws InterruptedException {
        if (url.getHost() == null || url.getUserInfo() != null) {
            throw invalid(
                    "the URL has no valid host name, or contains a login", "download the file, and pass the file");
        }
        if (url.getScheme().equals("http") && digests.isEmpty()) {
            throw invalid("a download over plain HTTP requires --sha256", "add the flag, or use HTTPS");
        }
        return new JarDownload(url, MAX_SIZE, TIMEOUT).run();
    }

    private static URI toUrl(String location, MavenRepository repository) {
        try {
            return new URI(location.startsWith("mvn:") ? artifactUrl(location, repository) : location);
        } catch (URISyntaxException e) {
            throw invalid("the URL is invalid: " + e.getReason(), "");
        }
    }

    private static String artifactUrl(String location, MavenRepository repository) {
        Matcher parts = COORDINATES.matcher(location);
        if (!parts.matches()) {
            // The location may contain a login.
            throw invalid(
                    "a Maven location must be mvn:GROUP/ARTIFACT/VERSION, without a repository, a type or a classifier",
                    "pass the URL of the jar, or a file");
        }
        if (parts.group(3).matches("LATEST|RELEASE|.*-SNAPSHOT")) {
            throw invalid("'" + location + "' is not a released Maven artifact", "name a released version, or a URL");
        }
        URI base = repository
                .url()
                .orElseThrow(() -> invalid(
                        "cannot download " + location + ": this node has no Maven repository",
                        "set maven-repository in skep.conf"));
        return String.join(
                "/",
                base.toString().replaceFirst("/+$", ""),
                parts.group(1).replace('.', '/'),
                parts.group(2),
                parts.group(3),
                parts.group(2) + "-" + parts.group(3) + ".jar");
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
