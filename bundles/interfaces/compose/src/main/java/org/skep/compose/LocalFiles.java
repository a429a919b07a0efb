package org.skep.compose;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.api.file.NamedFile;
import org.skep.api.util.RequestMemory;

/** Reads project files from this host's file system. */
public final class LocalFiles implements Sources {

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        try (InputStream in = NamedFile.open(Path.of(path))) {
            return RequestMemory.current().read(in, maxBytes);
        }
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(Path.of(path));
    }
}
