package org.skep.pki.node;

import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;

/** An output stream that encrypts with AES-GCM and appends the tag on close. */
final class GcmOutputStream extends OutputStream {

    private final Cipher cipher;
    private final OutputStream out;
    private boolean closed;

    GcmOutputStream(Cipher cipher, OutputStream out) {
        this.cipher = cipher;
        this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] plain, int offset, int length) throws IOException {
        byte[] encrypted = cipher.update(plain, offset, length);
        // The cipher returns null until it has a whole block.
        if (encrypted != null) {
            out.write(encrypted);
        }
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (out) {
            out.write(cipher.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
