package org.skep.pki.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.daemon.StateCipher;

class AesStateCipherTest {

    private static final byte[] CONTEXT = {1, 2, 3};

    private final byte[] key = AesStateCipher.randomKey();
    private final StateCipher cipher = new AesStateCipher(key);

    private static byte[] text(int size) {
        byte[] text = new byte[size];
        new Random(size).nextBytes(text);
        return text;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 15, 16, 17, 200_000})
    void streamingAndOneShotFormatsAreCompatible(int size) throws IOException {
        byte[] text = text(size);
        ByteArrayOutputStream sealed = new ByteArrayOutputStream();
        try (OutputStream out = cipher.sealing(sealed, CONTEXT)) {
            out.write(text, 0, size / 3);
            out.write(text, size / 3, size - size / 3);
        }
        assertThat(cipher.open(sealed.toByteArray(), CONTEXT)).isEqualTo(text);

        StateCipher.Text read = cipher.read(ByteBuffer.wrap(cipher.seal(text, CONTEXT)), CONTEXT);
        assertThat(read.size()).isEqualTo(size);
        for (int from : new int[] {0, size / 3, size / 2, size}) {
            assertThat(read.read(from, size - from)).isEqualTo(Arrays.copyOfRange(text, from, size));
        }
    }

    /** After a rollback, the previous release opens the state with Bouncy Castle's cipher. */
    @ParameterizedTest
    @ValueSource(ints = {0, 16, 200_000})
    void bouncyCastleOpensSealedData(int size) throws InvalidCipherTextException {
        byte[] sealed = cipher.seal(text(size), CONTEXT);
        // The version byte and the 12-byte nonce come first.
        GCMModeCipher other = GCMBlockCipher.newInstance(AESEngine.newInstance());
        other.init(false, new AEADParameters(new KeyParameter(key), 128, Arrays.copyOfRange(sealed, 1, 13), CONTEXT));
        byte[] plain = new byte[size];
        other.doFinal(plain, other.processBytes(sealed, 13, sealed.length - 13, plain, 0));

        assertThat(sealed[0]).isEqualTo((byte) 1);
        assertThat(plain).isEqualTo(text(size));
    }

    /** Release 0.1.0 wrote these bytes with Bouncy Castle's cipher: first in one call, and then as a stream. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "AVjzdRVhRNX2q6dsb1BqJRi7DI4JyFRWkiD66ZfHNDa+Ldw27J7ZjSoWCr6Iud9ZHAWqFKhIrIFUu6jqQ4BXFd4F7PZyog==",
                "AcCFbx/omnRJ84Bu1OjkZbUJ4N2VPDhfk0Jwjf+50F+Pl4FYE0f+uxDZsLoyh9j+BvikiaQi3AaOEhHq4+m15XG840MFdg=="
            })
    void opensDataOfPreviousRelease(String stored) {
        StateCipher fixed = new AesStateCipher(
                HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"));
        byte[] sealed = Base64.getDecoder().decode(stored);

        assertThat(fixed.open(sealed, CONTEXT)).asString(UTF_8).isEqualTo("Stored by release 0.1.0, in three blocks.");
        assertThat(fixed.read(ByteBuffer.wrap(sealed), CONTEXT).read(18, 22))
                .asString(UTF_8)
                .isEqualTo("0.1.0, in three blocks");
    }

    @Test
    void rejectsModifiedCiphertext() {
        byte[] sealed = cipher.seal(text(100_000), CONTEXT);
        assertDamaged(sealed, new byte[] {3});
        assertDamaged(Arrays.copyOf(sealed, sealed.length - 1), CONTEXT);
        assertDamaged(Arrays.copyOf(sealed, 5), CONTEXT);
        for (int at : new int[] {0, 5, 50_000, sealed.length - 1}) {
            byte[] changed = sealed.clone();
            changed[at] ^= 1;
            assertDamaged(changed, CONTEXT);
        }
    }

    private void assertDamaged(byte[] sealed, byte[] context) {
        assertThatThrownBy(() -> cipher.open(sealed, context))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("is damaged or belongs to another node");
        assertThatThrownBy(() -> cipher.read(ByteBuffer.wrap(sealed), context))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("is damaged or belongs to another node");
    }
}
