package org.skep.node.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.skep.api.file.DurableFile;
import org.skep.api.util.Sha256;

/** Records the machine on which the node has joined its swarm. A clone of the disk is on another machine. */
record MachineFile(Path file) {

    /** A cloned virtual machine keeps the first ID, but gets a new second ID. Only root can read the second ID. */
    private static final List<Path> IDS =
            List.of(Path.of("/etc/machine-id"), Path.of("/sys/class/dmi/id/product_uuid"));

    void createIfMissing() throws IOException {
        if (Files.notExists(file)) {
            write();
        }
    }

    void write() throws IOException {
        DurableFile.write(file, digest().getBytes(ISO_8859_1));
    }

    boolean namesAnotherMachine() throws IOException {
        return Files.exists(file) && !Files.readString(file, ISO_8859_1).equals(digest());
    }

    /** The IDs themselves are confidential. */
    private static String digest() throws IOException {
        StringBuilder ids = new StringBuilder();
        for (Path id : IDS) {
            ids.append(Files.isReadable(id) ? Files.readString(id, ISO_8859_1) : "");
        }
        return HexFormat.of().formatHex(Sha256.of(ids.toString().getBytes(ISO_8859_1)));
    }
}
