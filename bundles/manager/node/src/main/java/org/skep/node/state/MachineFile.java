package org.skep.node.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.DurableFile;
import org.skep.protocol.MachineId;

/** Records the machine on which the node has joined its swarm. A clone of the disk is on another machine. */
record MachineFile(Path file) {

    void createIfMissing() throws IOException {
        if (Files.notExists(file)) {
            write();
        }
    }

    void write() throws IOException {
        DurableFile.write(file, MachineId.digest("").getBytes(ISO_8859_1));
    }

    boolean namesAnotherMachine() throws IOException {
        return Files.exists(file) && !Files.readString(file, ISO_8859_1).equals(MachineId.digest(""));
    }
}
