package org.skep.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.skep.archives.HostTarWriter;
import org.skep.archives.TarStream;

/** Creates the tar archives in which files reach the engine. All files belong to root, and all users can read them. */
final class Archives {

    private Archives() {}

    static InputStream ofFile(Path file, String name) throws IOException {
        return of(Map.of(name, file));
    }

    /** Packs the files below some directories of {@code root}. */
    static InputStream ofDirectories(Path root, List<String> directories) throws IOException {
        Map<String, Path> files = new TreeMap<>();
        for (String directory : directories) {
            try (Stream<Path> paths = Files.walk(root.resolve(directory))) {
                paths.filter(Files::isRegularFile)
                        .forEach(file -> files.put(root.relativize(file).toString(), file));
            }
        }
        return of(files);
    }

    private static InputStream of(Map<String, Path> files) throws IOException {
        return TarStream.of(out -> {
            TarArchiveOutputStream archive = HostTarWriter.open(out);
            for (Map.Entry<String, Path> file : files.entrySet()) {
                add(archive, file.getValue(), file.getKey());
            }
            archive.finish();
        });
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
