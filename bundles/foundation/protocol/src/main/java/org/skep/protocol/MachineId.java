package org.skep.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.skep.api.util.Sha256;

/** Derives an ID from the IDs of this machine, which are confidential. */
public final class MachineId {

    /** A cloned virtual machine keeps the first ID, but gets a new second ID. Only root can read the second ID. */
    private static final List<Path> IDS =
            List.of(Path.of("/etc/machine-id"), Path.of("/sys/class/dmi/id/product_uuid"));

    private MachineId() {}

    public static String digest(String suffix) throws IOException {
        StringBuilder ids = new StringBuilder();
        for (Path id : IDS) {
            ids.append(Files.isReadable(id) ? Files.readString(id, ISO_8859_1) : "");
        }
        return HexFormat.of().formatHex(Sha256.of((ids + suffix).getBytes(UTF_8)));
    }
}
