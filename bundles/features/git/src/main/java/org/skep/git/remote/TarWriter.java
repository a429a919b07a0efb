package org.skep.git.remote;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.eclipse.jgit.lib.ObjectLoader;

/** Writes a tar archive in the pax format, as {@code git archive} does. */
final class TarWriter {

    private static final int BLOCK_BYTES = 512;
    private static final int CHECKSUM_OFFSET = 148;
    private static final long MAX_TIME = 077777777777L;

    private final OutputStream out;
    private final long time;

    /** @param time the modification time of all entries, in seconds */
    TarWriter(OutputStream out, String commit, long time) throws IOException {
        this.out = out;
        this.time = Math.max(0, Math.min(time, MAX_TIME));
        attributes('g', Map.of("comment", commit));
    }

    void directory(String path) throws IOException {
        attributes('x', Map.of("path", path + "/"));
        header('5', 0755, 0);
    }

    void link(String path, String target) throws IOException {
        attributes('x', Map.of("path", path, "linkpath", target));
        header('2', 0777, 0);
    }

    void file(String path, boolean executable, ObjectLoader content) throws IOException {
        attributes('x', Map.of("path", path));
        header('0', executable ? 0755 : 0644, content.getSize());
        content.copyTo(out);
        pad(content.getSize());
    }

    void finish() throws IOException {
        out.write(new byte[2 * BLOCK_BYTES]);
    }

    private void attributes(char type, Map<String, String> attributes) throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            byte[] text =
                    (" " + attribute.getKey() + "=" + attribute.getValue() + "\n").getBytes(StandardCharsets.UTF_8);
            // A record starts with its length, which includes the digits of the length.
            int length = text.length + digits(text.length + digits(text.length));
            records.write(Integer.toString(length).getBytes(StandardCharsets.US_ASCII));
            records.write(text);
        }
        header(type, 0644, records.size());
        records.writeTo(out);
        pad(records.size());
    }

    private static int digits(int number) {
        return Integer.toString(number).length();
    }

    /** The preceding attributes replace the header's name. */
    private void header(char type, int mode, long size) throws IOException {
        byte[] header = new byte[BLOCK_BYTES];
        put(header, 0, "entry");
        put(header, 100, "%07o\0%07o\0%07o\0%011o\0%011o\0".formatted(mode, 0, 0, size, time));
        put(header, CHECKSUM_OFFSET, " ".repeat(8) + type);
        put(header, 257, "ustar\0" + "00");
        int checksum = 0;
        for (byte value : header) {
            checksum += value;
        }
        put(header, CHECKSUM_OFFSET, "%06o\0".formatted(checksum));
        out.write(header);
    }

    private static void put(byte[] header, int offset, String text) {
        System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, offset, text.length());
    }

    private void pad(long size) throws IOException {
        out.write(new byte[Math.floorMod(-size, BLOCK_BYTES)]);
    }
}
