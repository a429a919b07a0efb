package org.skep.ingress.proxy;

import java.util.Locale;

/** The maps with the options of routes. {@link OptionRules} has the rules that read the maps. */
enum RuleMap {
    /** {@code FLAGS|SALT|RATE_LIMIT|MAX_BODY|MAINTENANCE_MESSAGE|HASHES_ID} by route, with a hyphen for a missing field. */
    OPTIONS,
    /** The keys are the digests of all {@link Passwords}. */
    PASSWORDS,
    /**
     * The keys are {@code ROUTE|DIGITS|PREFIX}, where the prefix is the start of an address with that many hex digits.
     */
    CLIENTS,
    /** The route by its canonical form in hex, for the host names whose paths are checked. */
    PATHS,

    /** The keys are the names of the servers with the weight 0, which must also lose their sticky clients. */
    IDLE_SERVERS;

    String fileName() {
        return name().toLowerCase(Locale.ROOT) + ".map";
    }
}
