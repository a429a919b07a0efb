package org.skep.compose;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.skep.api.util.RequestMemory;

/**
 * The files of a project, read from a tar archive that may be compressed with gzip. Paths stay relative, because the
 * archive's directory does not exist on any host.
 */
public final class ArchivedFiles implements Sources {

    /** Entries above this size are skipped, because no file that a project can use is that large. */
    private static final int MAX_FILE_SIZE = 8 << 20;

    private static final int MAX_TOTAL_SIZE = 64 << 20;
    private static final int ENTRY_BYTES = 128;
    private static final int HEADER_SIZE = 512;
    private static final byte[] TAR_MAGIC = "ustar".getBytes(StandardCharsets.US_ASCII);
    private static final int TAR_MAGIC_OFFSET = 257;

    private final Map<String, byte[]> files = new HashMap<>();
    private final Set<String> oversizedPaths = new HashSet<>();

    private ArchivedFiles() {}

    /** Returns whether the stream starts with a tar or gzip header. Does not consume any input. */
    public static boolean isNext(BufferedInputStream in) throws IOException {
        in.mark(HEADER_SIZE);
        byte[] header = in.readNBytes(HEADER_SIZE);
        in.reset();
        return isCompressed(header)
                || header.length == HEADER_SIZE
                        && Arrays.equals(
                                TAR_MAGIC,
                                0,
                                TAR_MAGIC.length,
                                header,
                                TAR_MAGIC_OFFSET,
                                TAR_MAGIC_OFFSET + TAR_MAGIC.length);
    }

    private static boolean isCompressed(byte[] header) {
        return header.length > 2 && (header[0] & 0xff) == 0x1f && (header[1] & 0xff) == 0x8b;
    }

    /** @throws IOException if the archive is unreadable or exceeds the total size limit */
    public static ArchivedFiles read(BufferedInputStream in) throws IOException {
        ArchivedFiles archive = new ArchivedFiles();
        archive.readAll(open(in));
        return archive;
    }

    static TarArchiveInputStream open(BufferedInputStream in) throws IOException {
        in.mark(HEADER_SIZE);
        byte[] header = in.readNBytes(HEADER_SIZE);
        in.reset();
        return new TarArchiveInputStream(
                isCompressed(header) ? new GZIPInputStream(in) : in, StandardCharsets.UTF_8.name());
    }

    private void readAll(TarArchiveInputStream tar) throws IOException {
        int remainingBytes = MAX_TOTAL_SIZE;
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            String path = Path.of(entry.getName()).normalize().toString();
            if (!entry.isFile()) {
                continue;
            }
            RequestMemory.current().reserve(ENTRY_BYTES + 2L * path.length());
            if (entry.getSize() > MAX_FILE_SIZE) {
                oversizedPaths.add(path);
                continue;
            }
            remainingBytes -= (int) entry.getSize();
            if (remainingBytes < 0) {
                throw new IOException("the archive is larger than " + (MAX_TOTAL_SIZE >> 20)
                        + " MiB: leave out the files that no Compose file refers to");
            }
            files.put(path, RequestMemory.current().read(tar, MAX_FILE_SIZE));
        }
    }

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        byte[] content = files.get(path);
        if (oversizedPaths.contains(path)) {
            throw new FileSystemException(path, null, "the file is larger than " + (MAX_FILE_SIZE >> 20) + " MiB");
        }
        if (content == null) {
            throw new NoSuchFileException(path);
        }
        return RequestMemory.current().read(new ByteArrayInputStream(content), maxBytes);
    }

    @Override
    public boolean exists(String path) {
        return files.containsKey(path) || oversizedPaths.contains(path);
    }
}
