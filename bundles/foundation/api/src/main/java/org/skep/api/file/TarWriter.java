package org.skep.api.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes a tar archive in the pax format. All entries belong to root. */
public final class TarWriter {

    private static final int BLOCK_BYTES = 512;
    private static final Pattern HEADER_NAME = Pattern.compile("[ -~]{1,100}");
    private static final String PLACEHOLDER_NAME = "entry";
    private static final int CHECKSUM_OFFSET = 148;
    private static final long MAX_TIME = 077777777777L;

    private final OutputStream out;
    private final long time;

    /** @param time the modification time of all entries, in seconds */
    public TarWriter(OutputStream out, long time) {
        this.out = out;
        this.time = Math.max(0, Math.min(time, MAX_TIME));
    }

    /** Returns an archive of text files with mode 0600, from their contents by path. */
    public static byte[] of(Map<String, String> files, long time) {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        TarWriter tar = new TarWriter(archive, time);
        try {
            for (Map.Entry<String, String> file : files.entrySet()) {
                byte[] content = file.getValue().getBytes(StandardCharsets.UTF_8);
                tar.file(file.getKey(), 0600, content.length, new ByteArrayInputStream(content));
            }
            tar.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return archive.toByteArray();
    }

    /** Writes a global comment. {@code git archive} stores the commit ID there. */
    public void comment(String text) throws IOException {
        attributes('g', Map.of("comment", text));
    }

    public void directory(String path) throws IOException {
        entry(path + "/", '5', 0755, 0);
    }

    public void link(String path, String target) throws IOException {
        attributes('x', Map.of("path", path, "linkpath", target));
        header(PLACEHOLDER_NAME, '2', 0777, 0);
    }

    /** @param content must have exactly {@code size} bytes */
    public void file(String path, int mode, long size, InputStream content) throws IOException {
        entry(path, '0', mode, size);
        content.transferTo(out);
        pad(size);
    }

    public void finish() throws IOException {
        out.write(new byte[2 * BLOCK_BYTES]);
    }

    /** An attribute replaces a name that does not fit in the header. */
    private void entry(String path, char type, int mode, long size) throws IOException {
        boolean fits = HEADER_NAME.matcher(path).matches();
        if (!fits) {
            attributes('x', Map.of("path", path));
        }
        header(fits ? path : PLACEHOLDER_NAME, type, mode, size);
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
        header(PLACEHOLDER_NAME, type, 0644, records.size());
        records.writeTo(out);
        pad(records.size());
    }

    private static int digits(int number) {
        return Integer.toString(number).length();
    }

    private void header(String name, char type, int mode, long size) throws IOException {
        byte[] header = new byte[BLOCK_BYTES];
        put(header, 0, name);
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
