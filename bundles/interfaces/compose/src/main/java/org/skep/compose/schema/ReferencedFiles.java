package org.skep.compose.schema;

import java.io.IOException;
import java.util.Optional;
import org.skep.api.file.IoReasons;
import org.skep.compose.Sources;
import org.skep.compose.tree.ParserMemory;
import org.skep.compose.tree.ProblemCollector;

/** Reads the files that a Compose file refers to, and reports a failure at the position of the reference. */
public record ReferencedFiles(Sources sources) {

    /**
     * @param path the path as written in the Compose file
     * @param maxBytes the maximum file size; a larger file is an error
     */
    public Optional<byte[]> read(String path, int maxBytes, ValuePath where) {
        return where.resolve(path).flatMap(resolvedPath -> read(resolvedPath, path, maxBytes, where));
    }

    /** As {@link #read}, for a path that is already resolved. */
    public Optional<byte[]> readResolved(String path, int maxBytes, ValuePath where) {
        return read(path, path, maxBytes, where);
    }

    private Optional<byte[]> read(String resolvedPath, String displayPath, int maxBytes, ValuePath where) {
        try {
            byte[] content = sources.read(resolvedPath, maxBytes + 1);
            if (content.length <= maxBytes) {
                ParserMemory.reserve((long) ParserMemory.BYTES_PER_CHARACTER * content.length);
                return Optional.of(content);
            }
            where.error(ProblemCollector.quote(displayPath) + " is larger than " + maxBytes + " bytes");
        } catch (IOException e) {
            where.error("cannot read " + ProblemCollector.quote(displayPath) + ": " + IoReasons.of(e));
        }
        return Optional.empty();
    }

    public boolean exists(String path, ValuePath where) {
        return where.resolve(path).filter(sources::exists).isPresent();
    }
}
