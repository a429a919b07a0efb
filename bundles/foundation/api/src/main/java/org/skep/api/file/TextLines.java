package org.skep.api.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Reads the lines of a text file. Accepts UTF-8, or UTF-16 with a byte-order mark, and LF, CRLF or CR line endings. A
 * byte-order mark at the start of a line is dropped, because concatenated files may contain several marks.
 */
public final class TextLines {

    private static final char BOM = '\uFEFF';

    private final Reader reader;
    private final char[] chunk = new char[1024];
    private final int maxLineLength;
    private final Queue<String> pendingLines = new ArrayDeque<>();
    private int lineNumber;

    /** @param in the input, which is never read beyond the end of the current line */
    public TextLines(InputStream in, int maxLineLength) {
        // Despite its name, this reader only decodes Unicode. Unlike the readers of Commons IO, it reports invalid
        // bytes.
        this.reader = new YamlUnicodeReader(new LineBoundedInput(in));
        this.maxLineLength = maxLineLength;
    }

    /**
     * Splits a whole file into lines, with the checks of {@link #nextOfText}.
     *
     * @throws TextException at the first line that is not valid text
     */
    public static List<String> of(byte[] content) throws TextException {
        TextLines reader = new TextLines(new ByteArrayInputStream(content), Integer.MAX_VALUE);
        List<String> lines = new ArrayList<>();
        try {
            for (String line = reader.nextOfText(); line != null; line = reader.nextOfText()) {
                lines.add(line);
            }
            return lines;
        } catch (TextException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes the byte-order marks at the start of text that is already decoded, such as a secret. */
    public static String stripByteOrderMark(String text) {
        int start = 0;
        while (start < text.length() && text.charAt(start) == BOM) {
            start++;
        }
        return text.substring(start);
    }

    /**
     * Like {@link #next}, with stricter checks.
     *
     * @throws TextException also if the line contains a NUL character, a byte-order mark or a carriage return
     */
    public String nextOfText() throws IOException {
        String line = next();
        if (line != null) {
            check(line);
        }
        return line;
    }

    private void check(String line) throws TextException {
        if (line.indexOf('\0') >= 0) {
            throw invalid("it has NUL characters: save the file as UTF-8");
        }
        if (line.indexOf(BOM) >= 0) {
            throw invalid("there is a byte-order mark within it: files were joined without a line end between them");
        }
        if (line.indexOf('\r') >= 0) {
            throw invalid("there is a carriage return within it: end all lines alike");
        }
    }

    /**
     * Returns the next line, or null at the end of the input.
     *
     * @throws TextException if the line is too long or is not validly encoded
     */
    public String next() throws IOException {
        lineNumber++;
        if (!pendingLines.isEmpty()) {
            return pendingLines.remove();
        }
        StringBuilder line = new StringBuilder();
        boolean terminated = false;
        int count;
        while (!terminated && (count = read()) >= 0) {
            terminated = chunk[count - 1] == '\n';
            line.append(chunk, 0, terminated ? count - 1 : count);
            if (line.length() > maxLineLength) {
                throw invalid("the line is too long: at most " + maxLineLength + " characters are accepted");
            }
        }
        if (!terminated && line.isEmpty()) {
            return null;
        }
        // A file that was converted to CRLF twice has several carriage returns per line.
        while (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
            line.setLength(line.length() - 1);
        }
        if (lineNumber == 1 && !terminated) {
            // The input has no line feed. Split at carriage returns, which end lines in classic Mac OS.
            for (String part : line.toString().split("\r", -1)) {
                pendingLines.add(stripByteOrderMark(part));
            }
            return pendingLines.remove();
        }
        return stripByteOrderMark(line.toString());
    }

    private int read() throws IOException {
        try {
            return reader.read(chunk);
        } catch (CharacterCodingException e) {
            throw invalid("it is not UTF-8 text");
        }
    }

    private TextException invalid(String message) {
        return new TextException(lineNumber, message);
    }

    /**
     * Keeps the reader from reading beyond the end of a line, because the rest of the input may be for another consumer.
     * Returns each line feed alone, and also the next byte, which may be the second half of a line feed in UTF-16.
     */
    private static final class LineBoundedInput extends InputStream {

        private final PushbackInputStream in;
        private boolean started;
        private boolean afterLineFeed;

        /** A terminal reports the end of its input only once. */
        private boolean ended;

        LineBoundedInput(InputStream in) {
            this.in = new PushbackInputStream(in);
        }

        @Override
        public int read() throws IOException {
            int next = ended ? -1 : in.read();
            ended = next < 0;
            return next;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = 0;
            while (count < length) {
                int next = read();
                // The reader's first read also examines the bytes after the count, where zeros would select UTF-32.
                buffer[offset + count] = (byte) next;
                if (next < 0) {
                    break;
                }
                // The reader always reads again after its first read.
                if (next == '\n' && (count > 0 || !started)) {
                    in.unread(next);
                    break;
                }
                count++;
                if (next == '\n' || afterLineFeed) {
                    afterLineFeed = next == '\n';
                    break;
                }
            }
            started = true;
            return count == 0 && ended ? -1 : count;
        }
    }
}
