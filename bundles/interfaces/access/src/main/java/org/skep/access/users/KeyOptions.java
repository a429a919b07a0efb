package org.skep.access.users;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.sshd.common.config.keys.AuthorizedKeyEntry;

/** The options of a line of {@code authorized_keys}, by their names in lower case. */
public record KeyOptions(Map<String, String> values) {

    public static final KeyOptions NONE = new KeyOptions(Map.of());

    private static final String FROM = "from";
    private static final String PRINCIPALS = "principals";
    private static final Set<String> LISTS = Set.of(FROM, PRINCIPALS);
    /** The server forwards nothing and runs no rc file, with or without these options. */
    private static final Pattern SWITCH = Pattern.compile("cert-authority|restrict|no-touch-required|verify-required"
            + "|(no-)?(pty|user-rc|(agent|port|x11)-forwarding)");

    public KeyOptions {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    static KeyOptions parse(String text) {
        List<String> names = List.of(text.toLowerCase(Locale.ROOT)
                .replaceAll("=(\"[^\"]*\"|[^,]*)", "")
                .split(","));
        if (Set.copyOf(names).size() < names.size()) {
            throw new IllegalArgumentException("an option is repeated");
        }
        Map<String, String> values = new HashMap<>();
        AuthorizedKeyEntry.parseLoginOptions(text)
                .forEach((name, value) -> values.put(name.toLowerCase(Locale.ROOT), value));
        // As in OpenSSH, the later option applies.
        if (names.indexOf("pty") < names.indexOf("restrict")) {
            values.remove("pty");
        }
        return new KeyOptions(values);
    }

    /** Refuses the options that the server would not apply. */
    KeyOptions validate() {
        values.forEach((name, value) -> {
            if (!LISTS.contains(name) && !(SWITCH.matcher(name).matches() && value.equals("true"))) {
                throw AuthorizedKey.invalid(
                        "the option '" + name + "' is not supported",
                        name.equals("expiry-time")
                                ? "use a certificate with a limited validity"
                                : "without the option, the key has all rights of its user;"
                                        + " limit the user with --role and --stack");
            }
        });
        list(FROM).forEach(AddressPattern::parse);
        if (values.containsKey(PRINCIPALS) && !isAuthority()) {
            throw AuthorizedKey.invalid("the option 'principals' applies only to certificates", "add cert-authority");
        }
        return this;
    }

    public boolean isAuthority() {
        return values.containsKey("cert-authority");
    }

    public boolean allowsTerminal() {
        return !values.containsKey("no-pty") && (!values.containsKey("restrict") || values.containsKey("pty"));
    }

    public boolean allows(InetAddress client) {
        List<AddressPattern> matching = list(FROM).stream()
                .map(AddressPattern::parse)
                .filter(pattern -> pattern.matches().test(client))
                .toList();
        return !values.containsKey(FROM)
                || !matching.isEmpty() && matching.stream().noneMatch(AddressPattern::negated);
    }

    /** Returns the names of which a certificate for this user must contain one. */
    public List<String> principals(String user) {
        return values.containsKey(PRINCIPALS) ? list(PRINCIPALS) : List.of(user);
    }

    private List<String> list(String name) {
        return values.containsKey(name) ? List.of(values.get(name).split(",", -1)) : List.of();
    }

    @Override
    public String toString() {
        return values.keySet().stream()
                .sorted(Comparator.comparing(name -> !name.equals("restrict")))
                .map(name -> LISTS.contains(name) ? name + "=\"" + values.get(name) + "\"" : name)
                .collect(Collectors.joining(","));
    }
}
