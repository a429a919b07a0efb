package org.skep.http.io;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.util.CharArrayBuffer;

/**
 * The input buffer of HttpCore's parsers. Rejects the lines that HttpCore tolerates but that another server could read
 * differently, which would permit request smuggling.
 */
public final class StrictInputBuffer extends SessionInputBufferImpl {

    /** The maximum size of a message's first line and headers, in bytes. */
    public static final int MAX_HEAD_SIZE = 64 * 1024;

    private LineCheck check = line -> {};

    /** A further rule for the lines of one part of a message. */
    @FunctionalInterface
    public interface LineCheck {
        void check(String line) throws IOException;
    }

    public StrictInputBuffer(int size) {
        super(size, MAX_HEAD_SIZE);
    }

    public void setLineCheck(LineCheck check) {
        this.check = check;
    }

    /** Starts a message, and limits the total size of the following lines. */
    public void startHead() {
        long start = position();
        check = line -> {
            if (position() - start > MAX_HEAD_SIZE) {
                throw new MessageConstraintException("the headers are too long");
            }
        };
    }

    /** @throws ProtocolException if the line does not end with CRLF, is folded or contains a control character */
    @Override
    public int readLine(CharArrayBuffer target, InputStream in) throws IOException {
        long start = position();
        int length = super.readLine(target, in);
        long terminatorLength = position() - start - length;
        if (length < 0 || terminatorLength == 0) {
            throw new EOFException("the connection ended before the end of the message");
        }
        if (terminatorLength == 1) {
            throw new ProtocolException("a line feed is not preceded by a carriage return: lines must end with CRLF");
        }
        String line = target.substring(target.length() - length, target.length());
        for (int i = 0; i < length; i++) {
            char c = line.charAt(i);
            if (c < ' ' && c != '\t' || c == 0x7f) {
                throw new ProtocolException("a line contains a control character");
            }
        }
        if (line.startsWith(" ") || line.startsWith("\t")) {
            throw new ProtocolException("a line starts with white space");
        }
        check.check(line);
        return length;
    }

    private long position() {
        return getMetrics().getBytesTransferred() - length();
    }
}
