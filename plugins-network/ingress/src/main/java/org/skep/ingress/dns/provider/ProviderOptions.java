package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The options of a provider. The names, and their synonyms, come from lego and Traefik. */
record ProviderOptions(Map<String, String> values) {

    String require(String name) throws IOException {
        return find(name).orElseThrow(() -> new IOException("the setting dns-options lacks " + name));
    }

    Optional<String> find(String name) {
        String synonym = name.replaceFirst("^RFC2136_", "DNSUPDATE_").replaceFirst("^CF_", "CLOUDFLARE_");
        return Stream.of(name, synonym)
                .map(key -> values.getOrDefault(key, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
