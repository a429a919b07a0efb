package org.skep.shell.commands.user;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/**
 * Writes a few small files with mode 0600 as a tar archive. A tar library would be ten times the size of this bundle.
 */
public final class TarWriter {

    private static final int BLOCK_SIZE = 512;
    private static final int MODE_OFFSET = 100;
    private static final int CHECKSUM_OFFSET = 148;
    private static final int MAGIC_OFFSET = 257;

    private TarWriter() {}

    /** @param files the contents by file name; names have at most 100 ASCII characters */
    public static byte[] of(Map<String, String> files, long modifiedEpochSeconds) {
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        files.forEach((name, text) -> {
            byte[] content = text.getBytes(StandardCharsets.UTF_8);
            tar.writeBytes(header(name, content.length, modifiedEpochSeconds));
            tar.writeBytes(content);
            // Pad the content to a whole number of blocks.
            tar.writeBytes(new byte[(BLOCK_SIZE - content.length % BLOCK_SIZE) % BLOCK_SIZE]);
        });
        // Two zero blocks mark the end of the archive.
        tar.writeBytes(new byte[2 * BLOCK_SIZE]);
        return tar.toByteArray();
    }

    private static byte[] header(String name, int size, long modifiedEpochSeconds) {
        byte[] header = new byte[BLOCK_SIZE];
        put(header, 0, name);
        // Consecutive octal fields: mode, UID, GID, size and modification time.
        put(
                header,
                MODE_OFFSET,
                String.format(Locale.ROOT, "%07o\0%07o\0%07o\0%011o\0%011o\0", 0600, 0, 0, size, modifiedEpochSeconds));
        // The checksum field counts as eight spaces in the sum. The 0 after it is the type flag of a regular file.
        put(header, CHECKSUM_OFFSET, "        0");
        // The magic "ustar", a NUL byte, and the version "00".
        put(header, MAGIC_OFFSET, "ustar\00000");
        int sum = 0;
        for (byte b : header) {
            sum += b & 0xff;
        }
        put(header, CHECKSUM_OFFSET, String.format(Locale.ROOT, "%06o\0 ", sum));
        return header;
    }

    private static void put(byte[] header, int offset, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(bytes, 0, header, offset, bytes.length);
    }
}
