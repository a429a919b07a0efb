package org.skep.volumes.restic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot files in restic's cache. restic 0.14 keeps the file of a snapshot that another node has deleted (restic
 * issue 4934). If a file is missing, restic reads it from the repository.
 */
record SnapshotCache(Path cache) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCache.class);
    private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

    /** @param ids the snapshots that restic has just listed in one repository */
    void retainOnly(Set<String> ids) {
        try {
            Optional<Path> directory = findDirectory(ids);
            if (directory.isPresent()) {
                deleteOthers(directory.get(), ids);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot remove deleted snapshots from the cache of restic", e);
        }
    }

    /** The directory is named after the repository's ID, which the list of snapshots does not contain. */
    private Optional<Path> findDirectory(Set<String> ids) throws IOException {
        Optional<String> file =
                ids.stream().filter(ID.asMatchPredicate()).findAny().map(id -> id.substring(0, 2) + "/" + id);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try (Stream<Path> repositories = Files.list(cache)) {
            return repositories
                    .map(repository -> repository.resolve("snapshots"))
                    .filter(snapshots -> Files.exists(snapshots.resolve(file.get())))
                    .findAny();
        }
    }

    private static void deleteOthers(Path directory, Set<String> ids) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (ID.matcher(name).matches() && !ids.contains(name)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
