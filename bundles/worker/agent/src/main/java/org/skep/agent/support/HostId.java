package org.skep.agent.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.DurableFile;
import org.skep.api.node.NodeConfig;
import org.skep.protocol.MachineId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ID of this host, which outlasts its node and a change of its name. The first value comes from the machine and the
 * name, so that a host that has lost its state directory gets the same ID again.
 */
public final class HostId {

    private static final Logger LOG = LoggerFactory.getLogger(HostId.class);
    private static final int LENGTH = 32;

    private HostId() {}

    /** Returns an empty string if the ID can be neither read nor stored. */
    public static String loadOrCreate(NodeConfig config) {
        Path file = config.stateDir().resolve("host-id");
        try {
            if (Files.notExists(file)) {
                DurableFile.write(
                        file,
                        MachineId.digest(config.hostname()).substring(0, LENGTH).getBytes(StandardCharsets.US_ASCII));
            }
            return Files.readString(file).strip();
        } catch (IOException e) {
            LOG.warn("cannot read or write {}, so only its name identifies this host: {}", file, e.toString());
            return "";
        }
    }
}
