package org.skep.shell.render;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Collects output for {@link ScreenPainter}, and discards output beyond what a screen can show. */
public final class ScreenBuffer extends OutputStream {

    private static final int MAX_BYTES = 256 << 10;

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        kept.write(bytes, offset, Math.min(length, MAX_BYTES - kept.size()));
    }

    public String text() {
        return kept.toString(StandardCharsets.UTF_8);
    }
}
