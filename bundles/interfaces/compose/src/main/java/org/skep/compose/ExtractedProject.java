package org.skep.compose;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.util.RequestMemory;
import org.skep.protocol.value.ValueException;

/**
 * A project archive that is extracted to a temporary directory, so that images can be built from it. As in
 * {@link ArchivedFiles}, the project's paths are relative. Closing the project deletes the directory.
 */
public final class ExtractedProject implements Sources, AutoCloseable {

    private static final String PREFIX = "skep-build-";

    /** The name of a project's directory. The group is the ID of the process that extracted the project. */
    private static final Pattern DIRECTORY_NAME = Pattern.compile(PREFIX + "(\\d{1,10})-.*");

    private static final int MAX_ENTRIES = 500_000;
    private static final int OWNER_READ = 0400;
    private static final int OWNER_ALL = 0700;
    private static final int PERMISSION_BITS = 0777;
    private static final long PAGE_BYTES = 4096;

    /** Limits the heap for the names and targets of symbolic links. */
    private static final long MAX_LINK_CHARACTERS = 8 << 20;

    private final Path parent;
    private Optional<Path> root = Optional.empty();
    private Optional<String> commit = Optional.empty();
    private boolean absolutePaths;

    /** @param parent a directory in memory, because a project can contain secrets; half its free space may be used */
    public ExtractedProject(Path parent) {
        this.parent = parent;
    }

    /** Uses the host's shared memory. */
    public static ExtractedProject inMemory() {
        return new ExtractedProject(Path.of("/dev/shm"));
    }

    public boolean isExtracted() {
        return root.isPresent();
    }

    /** Returns the commit that {@code git archive} has recorded in the archive. */
    public Optional<String> commit() {
        return commit;
    }

    /** Extracts a tar archive that may be compressed with gzip, and returns this object. */
    public Sources extract(BufferedInputStream in) throws IOException {
        Path directory = Files.createTempDirectory(
                        parent, PREFIX + ProcessHandle.current().pid() + "-")
                .toRealPath();
        root = Optional.of(directory);
        deleteAbandoned(Files.getOwner(directory));
        long maxBytes = Files.getFileStore(directory).getUsableSpace() / 2;
        long bytes = 0;
        int entries = 0;
        long linkCharacters = 0;
        Map<Path, String> symbolicLinks = new LinkedHashMap<>();
        TarArchiveInputStream tar = ArchivedFiles.open(in);
        try {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                if (entries++ == 0) {
                    commit = Optional.ofNullable(entry.getExtraPaxHeader("comment"))
                            .filter(comment -> comment.matches("[0-9a-f]{40,64}"));
                }
                bytes += Math.min(maxBytes, entry.getRealSize()) + PAGE_BYTES;
                if (bytes > maxBytes || entries > MAX_ENTRIES) {
                    throw new IOException("the project does not fit in half of the free space of " + parent
                            + ": leave out the files that the build does not need, such as .git");
                }
                Path target = inside(directory, entry.getName());
                if (entry.isSymbolicLink()) {
                    linkCharacters +=
                            entry.getName().length() + entry.getLinkName().length();
                    if (linkCharacters > MAX_LINK_CHARACTERS) {
                        throw new IOException("the archive has too many symbolic links");
                    }
                    symbolicLinks.put(target, entry.getLinkName());
                } else {
                    write(directory, target, entry, tar);
                }
            }
            // Symbolic links are created last, so that no file is written through a link.
            for (Map.Entry<Path, String> link : symbolicLinks.entrySet()) {
                createLink(directory, link.getKey(), link.getValue(), symbolicLinks.keySet());
            }
        } catch (InvalidPathException e) {
            throw new IOException("the archive contains an invalid path", e);
        }
        return this;
    }

    /** Extracts files of another machine. The paths of the project are then absolute paths of that machine. */
    public void extractAbsolute(InputStream in) throws IOException {
        absolutePaths = true;
        extract(new BufferedInputStream(in));
    }

    /** Deletes the projects of crashed processes. Any user can write to the parent, so the owner must match. */
    private void deleteAbandoned(UserPrincipal owner) throws IOException {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent)) {
            for (Path directory : directories) {
                Matcher name = DIRECTORY_NAME.matcher(directory.getFileName().toString());
                try {
                    if (name.matches()
                            && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()
                            && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)
                                    .equals(owner)) {
                        DirectoryTree.delete(directory);
                    }
                } catch (NoSuchFileException e) {
                    // A concurrent extraction has deleted the directory.
                }
            }
        }
    }

    private static Path inside(Path directory, String name) throws IOException {
        Path path = directory.resolve(name).normalize();
        if (!path.startsWith(directory)) {
            throw outside(name);
        }
        return path;
    }

    private static IOException outside(String name) {
        return new FileSystemException(name, null, "the path " + ValueException.shown(name) + " leaves the project");
    }

    private static void write(Path directory, Path target, TarArchiveEntry entry, InputStream content)
            throws IOException {
        if (target.equals(directory)) {
            return; // The root stays private.
        }
        Files.createDirectories(target.getParent());
        if (entry.isDirectory()) {
            Files.createDirectories(target);
            Files.setAttribute(target, "unix:mode", entry.getMode() & PERMISSION_BITS | OWNER_ALL);
        } else if (entry.isLink()) {
            Files.createLink(target, inside(directory, entry.getLinkName()));
        } else if (entry.isFile() && !entry.isFIFO() && !entry.isCharacterDevice() && !entry.isBlockDevice()) {
            Files.copy(content, target, StandardCopyOption.REPLACE_EXISTING);
            Files.setAttribute(target, "unix:mode", entry.getMode() & PERMISSION_BITS | OWNER_READ);
            Files.setLastModifiedTime(target, entry.getLastModifiedTime());
        }
    }

    private static void createLink(Path directory, Path link, String target, Set<Path> allLinks) throws IOException {
        for (Path path = link; !path.equals(directory); path = path.getParent()) {
            if (allLinks.contains(path.getParent())) {
                throw outside(directory.relativize(link).toString());
            }
        }
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, Path.of(target));
    }

    /**
     * Returns the location of a path of the project on this host, with symbolic links resolved. The path need not exist.
     *
     * @throws IOException if the path, or a symbolic link in it, leads out of the project, or if such a link is broken
     */
    public Path locate(String path) throws IOException {
        Path directory = root.orElseThrow();
        Path file = inside(directory, absolutePaths ? "./" + path : path);
        Path existing = file;
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        String name = directory.relativize(existing).toString();
        // The target of a broken link could be a file of the host that appears after this check.
        if (!Files.exists(existing)) {
            throw new FileSystemException(name, null, "the symbolic link " + ValueException.shown(name) + " is broken");
        }
        Path real = existing.toRealPath();
        if (!real.startsWith(directory)) {
            throw outside(name);
        }
        return real.resolve(existing.relativize(file));
    }

    /** Replaces the locations on this host in a message with the project's own paths. */
    public String withProjectPaths(String message) {
        return root.map(directory -> message.replace(directory + "/", absolutePaths ? "/" : "")
                        .replace(directory.toString(), "."))
                .orElse(message);
    }

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        if (!exists(path)) {
            throw new NoSuchFileException(path);
        }
        try (InputStream in = Files.newInputStream(locate(path))) {
            return RequestMemory.current().read(in, maxBytes);
        }
    }

    @Override
    public boolean exists(String path) {
        try {
            return Files.isRegularFile(locate(path));
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        if (root.isEmpty()) {
            return;
        }
        try {
            DirectoryTree.delete(root.get());
        } catch (IOException e) {
            throw SkepException.resource(
                    "FILE_NOT_REMOVED", "cannot remove " + root.get() + ": " + IoReasons.of(e), "", e);
        }
    }
}
