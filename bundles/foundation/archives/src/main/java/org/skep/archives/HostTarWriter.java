package org.skep.archives;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Writes host files to a tar archive for the engine. Modes and links are preserved; owners are not.
 *
 * @param modeMask the mask of mode bits to preserve
 */
public record HostTarWriter(TarArchiveOutputStream tar, int modeMask) {

    /** Windows has no modes. As with Docker's client, each file is then executable. */
    private static final int DEFAULT_MODE = 0755;

    static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    public static HostTarWriter to(OutputStream out, int modeMask) {
        return new HostTarWriter(open(out), modeMask);
    }

    /** Starts an archive without limits on the length of names and the size of files. */
    public static TarArchiveOutputStream open(OutputStream out) {
        TarArchiveOutputStream tar = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name());
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        return tar;
    }

    public void add(String name, byte[] content) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    /** Adds a file, a link, or a directory without its content. Other file types are skipped. */
    public void add(String name, Path path, BasicFileAttributes attributes) throws IOException {
        if (attributes.isOther()) {
            return;
        }
        TarArchiveEntry entry;
        if (attributes.isSymbolicLink()) {
            entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
            entry.setLinkName(Files.readSymbolicLink(path)
                    .toString()
                    .replace(path.getFileSystem().getSeparator(), "/"));
        } else {
            entry = new TarArchiveEntry(attributes.isDirectory() ? name + "/" : name);
            entry.setMode(hasModes(path) ? (int) Files.getAttribute(path, "unix:mode") & modeMask : DEFAULT_MODE);
            entry.setLastModifiedTime(attributes.lastModifiedTime());
            entry.setSize(attributes.isRegularFile() ? attributes.size() : 0);
        }
        tar.putArchiveEntry(entry);
        if (attributes.isRegularFile()) {
            Files.copy(path, tar);
        }
        tar.closeArchiveEntry();
    }

    public void finish() throws IOException {
        tar.finish();
    }
}
