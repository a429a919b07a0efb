package org.skep.launcher;

import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;

/** Applies {@code HTTPS_PROXY} and {@code NO_PROXY}, which restic reads, to Java's HTTPS clients. */
final class ProxyVariables {

    /** Java's clients cannot log in to a proxy, or use TLS to a proxy. */
    private static final Pattern SUPPORTED_PROXY =
            Pattern.compile("(?:http://)?([\\w.-]+|\\[[\\p{XDigit}:]+])(?::(\\d{1,5}))?/?");

    private static final String LOOPBACK = "localhost|127.*|[::1]";

    private ProxyVariables() {}

    /**
     * Properties from {@code SKEPD_OPTS} take precedence.
     *
     * @return a warning if the variable cannot be applied
     */
    static Optional<String> apply(Map<String, String> environment, Properties properties) {
        String url = variable(environment, "HTTPS_PROXY", "https_proxy");
        if (url.isEmpty() || properties.containsKey("https.proxyHost")) {
            return Optional.empty();
        }
        Matcher proxy = SUPPORTED_PROXY.matcher(url);
        if (!proxy.matches()) {
            // The value may contain a password.
            return Optional.of("HTTPS_PROXY applies only to backups, because its value is not http://HOST[:PORT]."
                    + " Certificates, alerts and Git require a proxy without a login.");
        }
        properties.put("https.proxyHost", proxy.group(1));
        properties.put("https.proxyPort", proxy.group(2) == null ? "80" : proxy.group(2));
        Stream<String> exceptions = Stream.of(
                        variable(environment, "NO_PROXY", "no_proxy").split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .flatMap(ProxyVariables::toHostPatterns);
        properties.putIfAbsent(
                "http.nonProxyHosts",
                Stream.concat(Stream.of(LOOPBACK), exceptions).collect(Collectors.joining("|")));
        return Optional.empty();
    }

    private static String variable(Map<String, String> environment, String name, String alternative) {
        return environment
                .getOrDefault(name, environment.getOrDefault(alternative, ""))
                .strip();
    }

    /** A name includes its subdomains. */
    private static Stream<String> toHostPatterns(String entry) {
        String name = entry.replaceFirst("^\\*?\\.", "").replaceFirst("^([^:]+):\\d+$", "$1");
        return Cidr.parse(entry)
                .filter(range -> range.bits() == Cidr.IPV4_BITS)
                .map(ProxyVariables::toAddressPatterns)
                .orElseGet(() -> Stream.of(name, "*." + name));
    }

    /** Java has only wildcards, so 172.16.0.0/12 becomes the 16 patterns from 172.16.* to 172.31.*. */
    private static Stream<String> toAddressPatterns(Cidr range) {
        int fixedOctets = Math.max(0, range.prefix() - 1) / Byte.SIZE;
        String[] octets = range.network().hostAddress().split("\\.");
        String start =
                Stream.of(octets).limit(fixedOctets).map(octet -> octet + ".").collect(Collectors.joining());
        int first = Integer.parseInt(octets[fixedOctets]);
        return IntStream.range(first, first + (1 << ((fixedOctets + 1) * Byte.SIZE - range.prefix())))
                .mapToObj(octet -> start + octet + (fixedOctets + 1 < octets.length ? ".*" : ""));
    }
}
