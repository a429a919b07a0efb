package org.skep.protocol.value;

import java.util.Locale;

/** Linux capabilities in their full form: {@code net_admin} is {@code CAP_NET_ADMIN}. */
public final class Capabilities {

    /** A special name that clears a service's capabilities. */
    public static final String RESET = "RESET";

    private Capabilities() {}

    public static String parse(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        return upper.equals("ALL") || upper.equals(RESET) || upper.startsWith("CAP_") ? upper : "CAP_" + upper;
    }
}
