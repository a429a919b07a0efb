package org.skep.dashboard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.http.Exchange;

/**
 * Rejects requests from other websites. A browser lets those sites reach loopback addresses, either through DNS
 * rebinding or with requests that need no CORS preflight.
 */
final class CsrfFilter {

    /**
     * Required on every mutating request. Another origin cannot send it without a CORS preflight, which is never
     * granted.
     */
    static final String CSRF_HEADER = "Skep-Page";

    /** Allows any port, because the local end of an SSH tunnel may use a different port. */
    private static final Pattern LOOPBACK_HOST =
            Pattern.compile("(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?", Pattern.CASE_INSENSITIVE);

    private CsrfFilter() {}

    /** @throws SkepException {@code FORBIDDEN} */
    static void check(Exchange exchange) {
        List<String> hosts = exchange.headers().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Host"))
                .map(Map.Entry::getValue)
                .toList();
        if (hosts.size() != 1 || !LOOPBACK_HOST.matcher(hosts.get(0)).matches()) {
            throw forbidden(
                    "the dashboard does not accept requests for host " + String.join(", ", hosts),
                    "use the address that 'skep ui' prints");
        }
        Optional<String> origin = exchange.header("Origin");
        if (origin.isPresent() && !origin.get().equalsIgnoreCase("http://" + hosts.get(0))) {
            throw forbidden("the dashboard does not accept requests from origin " + origin.get(), "");
        }
        boolean mutating =
                !exchange.method().equals("GET") && !exchange.method().equals("HEAD");
        if (mutating && exchange.header(CSRF_HEADER).isEmpty()) {
            throw forbidden("requests other than GET and HEAD require the header " + CSRF_HEADER, "");
        }
    }

    private static SkepException forbidden(String message, String hint) {
        return SkepException.user(ErrorCodes.FORBIDDEN, message, hint);
    }
}
