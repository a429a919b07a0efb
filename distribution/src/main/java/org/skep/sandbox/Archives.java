package org.skep.sandbox;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Creates the tar archives in which files reach the engine. All files belong to root, and all users can read them. */
final class Archives {

    private Archives() {}

    static InputStream ofFile(Path file, String name) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream archive = new TarArchiveOutputStream(bytes)) {
            add(archive, file, name);
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    /** Writes the files below some directories of {@code root}. */
    static void write(Path target, Path root, List<String> directories) throws IOException {
        try (TarArchiveOutputStream archive =
                new TarArchiveOutputStream(new BufferedOutputStream(Files.newOutputStream(target)), "UTF-8")) {
            archive.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (String directory : directories) {
                try (Stream<Path> files = Files.walk(root.resolve(directory))) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        add(archive, file, root.relativize(file).toString());
                    }
                }
            }
        }
    }

    private static void add(TarArchiveOutputStream archive, Path file, String name) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(Files.size(file));
        entry.setMode(Files.isExecutable(file) ? 0755 : 0644);
        entry.setModTime(Files.getLastModifiedTime(file));
        archive.putArchiveEntry(entry);
        Files.copy(file, archive);
        archive.closeArchiveEntry();
    }
}
