package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directory of a sandbox.
 *
 * @param uid the user who runs this program
 */
record SandboxDirectory(Path path, long uid) {

    private static final String SETTINGS = "sandbox";
    private static final String LOCK = "lock";

    static SandboxDirectory locate(long uid) throws IOException {
        Path requested = variable("SKEP_SANDBOX_DIR")
                .map(Path::of)
                .orElseGet(() -> Path.of(variable("TMPDIR").orElse("/tmp"), "skep-sandbox-" + uid))
                .toAbsolutePath();
        if (requested.getParent() == null || !Files.isDirectory(requested.getParent())) {
            throw new SandboxException("cannot use " + requested + ": its parent directory does not exist");
        }
        Path path = requested
                .getParent()
                .toRealPath()
                .resolve(requested.getFileName())
                .normalize();
        // The path appears without quotes in JVM options, in the SSH configuration and in printed commands.
        if (!path.toString().matches("[\\w./+-]+")) {
            throw new SandboxException("cannot use '" + path
                    + "': set SKEP_SANDBOX_DIR to a path with only letters, digits and the characters / . _ + -");
        }
        SandboxDirectory directory = new SandboxDirectory(path, uid);
        if (Files.exists(path, NOFOLLOW_LINKS)) {
            directory.requireOwn(path);
        }
        return directory;
    }

    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    Path resolve(String name) {
        return path.resolve(name);
    }

    boolean exists() {
        return Files.exists(path);
    }

    boolean hasSandbox() {
        return Files.exists(resolve(SETTINGS));
    }

    boolean hasOtherFiles() {
        return !hasSandbox() && entries(path).stream().anyMatch(name -> !name.equals(LOCK));
    }

    Optional<Settings> findSettings() throws IOException {
        return Settings.parse(read(SETTINGS));
    }

    Settings settings() throws IOException {
        return findSettings().orElseThrow(this::noSandbox);
    }

    SandboxException noSandbox() {
        return new SandboxException("there is no sandbox in " + path + ": run 'skep-sandbox start'");
    }

    void save(Settings settings) throws IOException {
        write(SETTINGS, settings.format());
    }

    /** Waits for other commands. The kernel releases the lock when this program ends, also after kill -9. */
    FileChannel lock() throws IOException {
        FileChannel file = FileChannel.open(resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        file.lock();
        if (!Files.exists(resolve(LOCK))) {
            file.close();
            throw new SandboxException("the sandbox in " + path + " has been removed: run the command again");
        }
        return file;
    }

    /** Returns an empty string for a missing file. */
    String read(String name) throws IOException {
        try {
            return new String(Files.readAllBytes(resolve(name)), UTF_8);
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    /** Another process never reads a partial file. */
    void write(String name, String text) throws IOException {
        Files.move(Files.writeString(resolve(name + ".new"), text), resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns a short name that differs between users and between sandboxes. */
    String hash(String suffix) {
        return shortHash(path + suffix, uid);
    }

    static String shortHash(String text, long seed) {
        long hash = seed;
        for (byte next : text.getBytes(UTF_8)) {
            hash = (hash * 131 + Byte.toUnsignedInt(next)) % 4_294_967_291L;
        }
        return "%08x".formatted(hash);
    }

    void createPrivate(Path directory) throws IOException {
        try {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (FileAlreadyExistsException _) {
            requireOwn(directory);
        }
    }

    boolean isOwn(Path directory) throws IOException {
        return Files.isDirectory(directory, NOFOLLOW_LINKS)
                && Integer.toUnsignedLong((Integer) Files.getAttribute(directory, "unix:uid", NOFOLLOW_LINKS)) == uid;
    }

    /** Another user can create any name in /tmp and /dev/shm first. */
    private void requireOwn(Path directory) throws IOException {
        if (!isOwn(directory)) {
            throw new SandboxException("cannot use " + directory
                    + ": it is not a directory that belongs to you; set SKEP_SANDBOX_DIR to another directory");
        }
    }

    /** Deletes the settings last, so that an interrupted removal can be repeated. */
    void delete() throws IOException {
        for (String name : entries(path)) {
            if (!name.equals(SETTINGS) && !name.equals(LOCK)) {
                deleteTree(resolve(name));
            }
        }
        deleteTree(path);
    }

    static void deleteTree(Path tree) throws IOException {
        if (Files.isDirectory(tree, NOFOLLOW_LINKS)) {
            // A task can leave read-only directories.
            if (!Files.isWritable(tree) || !Files.isReadable(tree) || !Files.isExecutable(tree)) {
                Files.setPosixFilePermissions(tree, PosixFilePermissions.fromString("rwx------"));
            }
            List<Path> children;
            try (Stream<Path> listing = Files.list(tree)) {
                children = listing.toList();
            }
            for (Path child : children) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(tree);
    }

    /** Returns no names for a directory that cannot be read. */
    static List<String> entries(Path directory) {
        String[] names = new File(directory.toString()).list();
        return names == null ? List.of() : List.of(names);
    }
}
