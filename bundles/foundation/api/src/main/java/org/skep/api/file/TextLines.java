package org.skep.api.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Reads the lines of a text file. Accepts UTF-8, or UTF-16 with a byte-order mark, and LF, CRLF or CR line endings. A
 * byte-order mark at the start of a line is dropped, because concatenated files may contain several marks.
 */
public final class TextLines {

    private static final char BOM = '\uFEFF';

    /**
     * A file without these characters can simply be split at line feeds. U+FFFD, the replacement character, marks
     * invalid UTF-8.
     */
    private static final String SPECIAL_CHARACTERS = "\0\r\uFEFF\uFFFD";

    private final InputStream in;
    private final int maxLineBytes;
    private final Queue<String> pendingLines = new ArrayDeque<>();
    private Charset charset = StandardCharsets.UTF_8;
    private int lineNumber;

    /**
     * @param in the input, which is never read beyond the end of the current line
     * @param maxLineBytes the maximum length of a line
     */
    public TextLines(InputStream in, int maxLineBytes) {
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    /**
     * Splits a whole file into lines, with the checks of {@link #nextOfText}.
     *
     * @throws TextException at the first line that is not valid text
     */
    public static List<String> of(byte[] content) throws TextException {
        String whole = new String(content, StandardCharsets.UTF_8);
        if (isPlain(whole)) {
            return whole.lines().toList();
        }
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

    /**
     * Like {@link #of}, but returns UTF-8 text in which every line ends with a line feed. Content that already has this
     * form is returned unchanged.
     */
    public static byte[] joined(byte[] content) throws TextException {
        String whole = new String(content, StandardCharsets.UTF_8);
        return isPlain(whole) && whole.endsWith("\n")
                ? content
                : (String.join("\n", of(content)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isPlain(String whole) {
        return SPECIAL_CHARACTERS.chars().noneMatch(special -> whole.indexOf(special) >= 0);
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
        int codeUnit = lineNumber == 1 ? readFirstCodeUnit() : readCodeUnit();
        if (codeUnit < 0) {
            return null;
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (codeUnit >= 0 && codeUnit != '\n') {
            if (line.size() >= maxLineBytes) {
                throw invalid("the line is too long: at most " + maxLineBytes + " characters are accepted");
            }
            // UTF-16 is buffered as big-endian, whatever the byte order of the input.
            if (charset != StandardCharsets.UTF_8) {
                line.write(codeUnit >> 8);
            }
            line.write(codeUnit);
            codeUnit = readCodeUnit();
        }
        String text = stripCarriageReturns(decode(line.toByteArray()));
        if (lineNumber == 1 && codeUnit < 0) {
            // The input has no line feed. Split at carriage returns, which end lines in classic Mac OS.
            for (String part : text.split("\r", -1)) {
                pendingLines.add(stripBom(part));
            }
            return pendingLines.remove();
        }
        return stripBom(text);
    }

    /**
     * Reads the first code unit, and switches to UTF-16 if the input starts with a UTF-16 byte-order mark. UTF-8 text
     * never starts with those bytes.
     */
    private int readFirstCodeUnit() throws IOException {
        int first = in.read();
        if (first != 0xfe && first != 0xff) {
            return first;
        }
        // The byte-order mark is FE FF or FF FE.
        if (in.read() != (first ^ 1)) {
            throw notText();
        }
        charset = first == 0xfe ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        return readCodeUnit();
    }

    private int readCodeUnit() throws IOException {
        int first = in.read();
        if (first < 0 || charset == StandardCharsets.UTF_8) {
            return first;
        }
        int second = in.read();
        if (second < 0) {
            throw notText();
        }
        return charset == StandardCharsets.UTF_16BE ? first << 8 | second : second << 8 | first;
    }

    private String decode(byte[] line) throws TextException {
        Charset bufferCharset = charset == StandardCharsets.UTF_8 ? charset : StandardCharsets.UTF_16BE;
        try {
            return bufferCharset.newDecoder().decode(ByteBuffer.wrap(line)).toString();
        } catch (CharacterCodingException e) {
            throw notText();
        }
    }

    /** Removes all trailing carriage returns. A file that was converted to CRLF twice has several per line. */
    private static String stripCarriageReturns(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\r') {
            end--;
        }
        return line.substring(0, end);
    }

    private static String stripBom(String line) {
        int start = 0;
        while (start < line.length() && line.charAt(start) == BOM) {
            start++;
        }
        return line.substring(start);
    }

    private TextException notText() {
        return invalid("it is not UTF-8 text");
    }

    private TextException invalid(String message) {
        return new TextException(lineNumber, message);
    }
}
