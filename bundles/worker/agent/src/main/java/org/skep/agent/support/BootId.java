package org.skep.agent.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the kernel's boot ID, which changes with each boot. */
public final class BootId {

    private static final Logger LOG = LoggerFactory.getLogger(BootId.class);
    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /** Returns an empty string if the kernel does not provide a boot ID. */
    public static String read() {
        try {
            return Files.readString(FILE).strip();
        } catch (IOException e) {
            LOG.warn("cannot detect host reboots: {}", e.toString());
            return "";
        }
    }
}
