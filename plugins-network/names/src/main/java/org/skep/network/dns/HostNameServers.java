package org.skep.network.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the DNS servers that the engine gives to containers: its setting {@code dns}, or else the host's resolv.conf. The
 * file is small and is read for each query, so changes apply immediately.
 */
record HostNameServers(Path resolvConf, Supplier<List<String>> ofEngine) {

    private static final Logger LOG = LoggerFactory.getLogger(HostNameServers.class);

    /** The limit in resolv.conf(5). */
    private static final int MAX_SERVERS = 3;

    List<String> read() {
        List<String> servers = ofEngine.get();
        if (!servers.isEmpty()) {
            return servers;
        }
        try {
            // Read the file as ISO 8859-1, which accepts all bytes, because comments may be in any encoding.
            servers = Files.readString(resolvConf, StandardCharsets.ISO_8859_1)
                    .lines()
                    .map(line -> line.strip().split("\\s+"))
                    .filter(words -> words.length > 1 && words[0].equals("nameserver"))
                    .map(words -> words[1])
                    .limit(MAX_SERVERS)
                    .toList();
        } catch (IOException e) {
            LOG.debug("Cannot read {}", resolvConf, e);
        }
        // The default in resolv.conf(5) is the local host.
        return servers.isEmpty() ? List.of("127.0.0.1") : servers;
    }
}
