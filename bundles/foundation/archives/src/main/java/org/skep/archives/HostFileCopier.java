package org.skep.archives;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Copies a host file or directory into or out of a container as a tar archive. Modes and links are preserved; owners
 * are not.
 */
public record HostFileCopier(Path hostPath) {

    private static final int MODE_MASK = 0777;

    /** @param rootName the top-level name in the archive; empty to pack only the directory's content */
    public InputStream pack(String rootName) throws IOException {
        return TarStream.of(out -> write(rootName, out));
    }

    private void write(String root, OutputStream out) throws IOException {
        HostTarWriter archive = HostTarWriter.to(out, MODE_MASK);
        Path real = hostPath.toRealPath();
        Files.walkFileTree(real, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) throws IOException {
                String name = name(path);
                if (!name.isEmpty()) {
                    archive.add(name, path, attributes);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                archive.add(name(path), path, attributes);
                return FileVisitResult.CONTINUE;
            }

            private String name(Path path) {
                String relative = real.relativize(path).toString();
                return root.isEmpty() || relative.isEmpty() ? root + relative : root + "/" + relative;
            }
        });
        archive.finish();
        out.flush();
    }

    /**
     * Extracts to the host path, or into the directory if the host path is a directory. The archive is untrusted, so no
     * entry may escape the destination.
     *
     * @param from an archive of one file or directory
     */
    public void unpack(InputStream from) throws IOException {
        TarArchiveInputStream archive = new TarArchiveInputStream(from, StandardCharsets.UTF_8.name());
        Path root = null;
        for (TarArchiveEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
            String[] rootAndRest = entry.getName().split("/", 2);
            if (root == null) {
                root = Files.isDirectory(hostPath) && !rootAndRest[0].equals(".")
                        ? resolveInside(hostPath, rootAndRest[0])
                        : hostPath;
                if (!Files.isDirectory(root.toAbsolutePath().getParent())) {
                    throw new NoSuchFileException(
                            root.toAbsolutePath().getParent().toString());
                }
            }
            Path target =
                    rootAndRest.length == 1 || rootAndRest[1].isEmpty() ? root : resolveInside(root, rootAndRest[1]);
            if (!target.equals(root) && !target.getParent().toRealPath().startsWith(root.toRealPath())) {
                throw new IOException(target + " is outside the destination directory");
            }
            // If the host path is an existing directory, skip the entry for that directory, so that the existing
            // directory keeps its mode.
            if (!target.equals(hostPath) || !Files.isDirectory(hostPath)) {
                write(archive, entry, root, target);
            }
            if (target.equals(root) && !entry.isDirectory()) {
                return;
            }
        }
    }

    private static Path resolveInside(Path directory, String name) throws IOException {
        Path path = directory.resolve(name).normalize();
        if (!path.startsWith(directory.normalize()) || path.equals(directory.normalize())) {
            throw new IOException("the archive from the container has an invalid file name: " + name);
        }
        return path;
    }

    private static void write(TarArchiveInputStream archive, TarArchiveEntry entry, Path root, Path target)
            throws IOException {
        if (entry.isDirectory()) {
            if (!Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)
                    && !(target.equals(root) && Files.isDirectory(root))) {
                Files.createDirectory(target);
            }
        } else if (entry.isSymbolicLink()) {
            Files.deleteIfExists(target);
            Files.createSymbolicLink(target, target.getFileSystem().getPath(entry.getLinkName()));
            return;
        } else if (entry.isLink()) {
            String[] linkNameParts = entry.getLinkName().split("/", 2);
            Path linked = resolveInside(root, linkNameParts[linkNameParts.length - 1]);
            // A symbolic link in the path could lead to any file of the host.
            if (Files.isRegularFile(linked, LinkOption.NOFOLLOW_LINKS)
                    && linked.toRealPath().startsWith(root.toRealPath())) {
                Files.copy(linked, target, StandardCopyOption.REPLACE_EXISTING);
            }
            return;
        } else if (entry.isFile()) {
            // If the target is a symbolic link, this replaces the link instead of following it.
            Files.copy(archive, target, StandardCopyOption.REPLACE_EXISTING);
        } else {
            return;
        }
        if (HostTarWriter.hasModes(target)) {
            Files.setAttribute(target, "unix:mode", entry.getMode() & MODE_MASK);
        }
    }
}
