package org.skep.access.users;

import java.net.InetAddress;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.sshd.common.net.InetAddressRange;

/** One element of the key option {@code from}. */
record AddressPattern(boolean negated, Predicate<InetAddress> matches) {

    private static final Pattern WILDCARDS = Pattern.compile("(?=.*[*?])[0-9.*?]{1,15}");
    /** MINA would also accept an abbreviated IPv4 address. */
    private static final Pattern COMPLETE = Pattern.compile(".*:.*|(\\d+\\.){3}.*");

    static AddressPattern parse(String element) {
        boolean negated = element.startsWith("!");
        String text = element.substring(negated ? 1 : 0);
        if (WILDCARDS.matcher(text).matches()) {
            String regex = text.replace(".", "\\.").replace('?', '.').replaceAll("\\*+", ".*");
            return new AddressPattern(negated, client -> client.getHostAddress().matches(regex));
        }
        String cidr = text.contains("/") ? text : text + (text.contains(":") ? "/128" : "/32");
        if (!COMPLETE.matcher(cidr).matches() || !InetAddressRange.isCIDR(cidr)) {
            throw AuthorizedKey.invalid(
                    "'" + text + "' in the option 'from' is not an IP address",
                    "Skep does not look up host names; write 10.0.0.7, 10.0.0.* or 10.0.0.0/24");
        }
        return new AddressPattern(negated, InetAddressRange.fromCIDR(cidr)::contains);
    }
}
