package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The options of a provider. The names are the same as in lego and Traefik. */
record ProviderOptions(Map<String, String> values) {

    String require(String name) throws IOException {
        return find(name).orElseThrow(() -> new IOException("the setting dns-options lacks " + name));
    }

    Optional<String> find(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
