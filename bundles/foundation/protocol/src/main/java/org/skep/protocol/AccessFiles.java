package org.skep.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.access.NodeAccess;

/**
 * The files that store a node's users. Logins read only these files, so they work on workers, on locked managers and
 * without a quorum.
 */
public record AccessFiles(Path stateDir) {

    /** Extracts from the cluster object the access data that every node receives. */
    public static NodeAccess of(Cluster cluster) {
        return NodeAccess.newBuilder()
                .setVersion(cluster.getMeta().getVersion().getIndex())
                .setAccess(cluster.getAccess())
                .setRestrictOperators(cluster.getSpec().getRestrictOperators())
                .build();
    }

    /**
     * Returns the file that holds the node's copy of the swarm's users: a serialized {@link NodeAccess} without the
     * CA's key.
     */
    public Path swarmFile() {
        return stateDir.resolve("swarm-users");
    }

    /** Returns the directory that has one subdirectory for each local user. */
    public Path localDirectory() {
        return stateDir.resolve("users");
    }

    /** Reads the node's copy of the swarm's users, which is empty if the node is not in a swarm. */
    public NodeAccess readSwarm() throws IOException {
        try {
            return NodeAccess.parseFrom(Files.readAllBytes(swarmFile()));
        } catch (NoSuchFileException e) {
            return NodeAccess.getDefaultInstance();
        }
    }

    public boolean hasLocalUser(String name) {
        return Files.isDirectory(localDirectory().resolve(name));
    }

    public List<String> localUsers() throws IOException {
        try (Stream<Path> entries = Files.list(localDirectory())) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
