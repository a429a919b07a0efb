package org.skep.control.server.validation;

import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContainerSpec.DNSConfig;

/** Validates the DNS settings and extra host entries of a container. */
final class DnsConfigValidator {

    private static final Pattern HOST_NAME = Pattern.compile("[a-zA-Z0-9_]([a-zA-Z0-9_.-]{0,252})?");
    private static final Pattern DOMAIN = Pattern.compile("\\.|[a-zA-Z0-9_]([a-zA-Z0-9_.-]{0,252})?");
    private static final Pattern OPTION = Pattern.compile("[a-zA-Z0-9_:.-]{1,64}");

    /** The engine replaces this keyword with the host's address. */
    private static final String HOST_GATEWAY = "host-gateway";

    private DnsConfigValidator() {}

    static void check(ContainerSpec container) {
        container.getHostsList().forEach(DnsConfigValidator::checkHost);
        DNSConfig dns = container.getDnsConfig();
        for (String server : dns.getNameserversList()) {
            if (Cidr.parseAddress(server).isEmpty()) {
                throw invalid(
                        "DNS server \"" + ErrorValues.sanitize(server) + "\" is not an IP address",
                        "such as 10.0.0.53");
            }
        }
        for (String domain : dns.getSearchList()) {
            if (!DOMAIN.matcher(domain).matches()) {
                throw invalid(
                        "\"" + ErrorValues.sanitize(domain) + "\" is not a valid search domain",
                        "such as example.test, or . for none");
            }
        }
        for (String option : dns.getOptionsList()) {
            if (!OPTION.matcher(option).matches()) {
                throw invalid(
                        "\"" + ErrorValues.sanitize(option) + "\" is not a DNS option", "such as ndots:2 or timeout:3");
            }
        }
    }

    /** An entry has the format of a hosts file: an address followed by names. */
    private static void checkHost(String entry) {
        String[] words = entry.strip().split("\\s+");
        boolean hasValidAddress =
                words[0].equals(HOST_GATEWAY) || Cidr.parseAddress(words[0]).isPresent();
        boolean hasValidNames = words.length > 1;
        for (int i = 1; i < words.length; i++) {
            hasValidNames &= HOST_NAME.matcher(words[i]).matches();
        }
        if (!hasValidAddress || !hasValidNames) {
            throw invalid(
                    "\"" + ErrorValues.sanitize(entry) + "\" is not a host entry",
                    "an IP address and a name: \"10.0.0.5 db\"");
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
