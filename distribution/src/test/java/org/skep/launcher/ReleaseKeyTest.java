package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseKeyTest {

    private static final byte[] ARCHIVE = "an archive".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    private ReleaseKey saved(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("release.pem"), text);
        return NodeConfigParser.releaseKey(List.of(DaemonSetting.flag(SettingKey.UPGRADE_KEY, file.toString())))
                .orElseThrow();
    }

    private static String pem(KeyPair keys) {
        return "-----BEGIN PUBLIC KEY-----\r\n"
                + Base64.getMimeEncoder().encodeToString(keys.getPublic().getEncoded())
                + "\r\n-----END PUBLIC KEY-----\r\n";
    }

    @ParameterizedTest
    @CsvSource({"EC, 256, SHA256withECDSA", "RSA, 2048, SHA256withRSA"})
    @Tag("slow")
    void acceptsOnlyArchivesSignedWithTheKey(String algorithm, int bits, String signing) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair keys = generator.generateKeyPair();
        Signature signer = Signature.getInstance(signing);
        signer.initSign(keys.getPrivate());
        signer.update(ARCHIVE);
        byte[] signature = signer.sign();
        String digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(ARCHIVE));

        ReleaseKey key = saved(pem(keys));
        assertThatNoException().isThrownBy(() -> key.check(digest, signature));
        assertThatThrownBy(() -> key.check(digest.replace(digest.charAt(0), '0'), signature))
                .hasMessageContaining("release.pem: the signature does not match the archive");
        assertThatThrownBy(() -> key.check(digest, new byte[0])).hasMessageContaining("the archive has no signature");
        assertThatThrownBy(() -> key.check(digest, ARCHIVE)).hasMessageContaining("signed with");
        assertThatThrownBy(() -> saved(pem(generator.generateKeyPair())).check(digest, signature))
                .hasMessageContaining("the signature does not match the archive and the key");
    }

    @Test
    void rejectsInvalidKeyAtStart() {
        assertThatThrownBy(() -> saved("ssh-ed25519 AAAA me@here"))
                .hasMessageStartingWith("--upgrade-key: ")
                .hasMessageEndingWith(
                        "is not an RSA or EC public key in PEM format (create one with openssl pkey -pubout)");
    }
}
