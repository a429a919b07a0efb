package org.skep.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * Holds the ID that marks a sandbox's objects in the engine. The ID is random, because users on several machines can
 * share an engine, and have the same user ID and paths. The file is in the home directory, because a reboot can delete
 * the sandbox's directory while the engine keeps the containers.
 */
record SandboxIdFile(Path path) {

    static SandboxIdFile of(SandboxDirectory directory) {
        String home = SandboxDirectory.variable("HOME").orElse(System.getProperty("user.home"));
        return new SandboxIdFile(Path.of(home, ".skep-sandbox-" + directory.hash("")));
    }

    Optional<String> read() throws IOException {
        return Files.exists(path)
                ? Optional.of(Files.readString(path).strip()).filter(id -> !id.isEmpty())
                : Optional.empty();
    }

    /** Keeps an earlier ID, because another engine may have objects with that ID. */
    String readOrCreate() throws IOException {
        String id = read().orElseGet(() -> UUID.randomUUID().toString());
        try {
            Files.writeString(path, id + "\n");
        } catch (IOException e) {
            throw new SandboxException(
                    "cannot store the sandbox's ID: " + SandboxException.describe(e)
                            + "; set HOME to a writable directory",
                    e);
        }
        return id;
    }

    void delete() throws IOException {
        Files.deleteIfExists(path);
    }
}
