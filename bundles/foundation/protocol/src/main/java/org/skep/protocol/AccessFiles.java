package org.skep.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.file.TextLines;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserRole;

/**
 * The files that store a node's users. Logins read only these files, so they work on workers, on locked managers and
 * without a quorum.
 */
public record AccessFiles(Path stateDir) {

    // The files of a local user, and the line of the second file that has the user's ID.
    public static final String ROLE_FILE = "role";
    public static final String IDS_FILE = "ids";
    public static final String USER_ID_PREFIX = "user ";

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
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.startsWith("."))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns a local user without credentials; empty if the user's files are missing or unreadable. */
    public Optional<SwarmUser> readLocalUser(String name) {
        Path directory = localDirectory().resolve(name);
        Path ids = directory.resolve(IDS_FILE);
        try {
            String role = String.join("", TextLines.of(Files.readAllBytes(directory.resolve(ROLE_FILE))))
                    .strip();
            String id = (Files.exists(ids) ? Files.readAllLines(ids) : List.<String>of())
                    .stream()
                            .filter(line -> line.startsWith(USER_ID_PREFIX))
                            .map(line -> line.substring(USER_ID_PREFIX.length()))
                            .collect(Collectors.joining());
            return Stream.of(UserRole.values())
                    .filter(known -> known.name().equalsIgnoreCase("USER_ROLE_" + role))
                    .map(known -> SwarmUser.newBuilder()
                            .setName(name)
                            .setId(id)
                            .setRole(known)
                            .build())
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
