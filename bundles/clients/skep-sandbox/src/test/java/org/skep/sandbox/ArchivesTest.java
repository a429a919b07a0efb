package org.skep.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivesTest {

    @Test
    void holdsAFileThatIsTooLargeForAPlainTarHeader(@TempDir Path directory) throws IOException {
        long size = 9L << 30;
        Path images = directory.resolve("saved");
        try (RandomAccessFile sparse = new RandomAccessFile(images.toFile(), "rw")) {
            sparse.setLength(size);
        }

        try (TarArchiveInputStream archive = new TarArchiveInputStream(Archives.ofFile(images, "images.tar"))) {
            assertThat(archive.getNextEntry().getSize()).isEqualTo(size);
        }
    }
}
