package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.access.keys.JdkEd25519;

class HostKeyVerifierTest {

    static {
        // SSHD lists its key types once for the JVM, and later tests need Ed25519.
        JdkEd25519.install();
    }

    @TempDir
    Path directory;

    @Test
    void prefersKnownKeyTypeThenEd25519() throws IOException {
        Path knownHostsFile = directory.resolve("known_hosts");
        assertThat(order(knownHostsFile)).startsWith("ssh-ed25519", "ecdsa-sha2-nistp256");

        Files.writeString(knownHostsFile, "10.0.0.2 ssh-rsa AAAA\n");
        assertThat(order(knownHostsFile)).startsWith("rsa-sha2-512", "ssh-rsa", "ssh-ed25519");
    }

    private static List<String> order(Path knownHostsFile) throws IOException {
        return new HostKeyVerifier(knownHostsFile, "")
                        .orderAlgorithms(
                                SshAddress.parse("ssh://root@10.0.0.2"),
                                List.of(
                                        BuiltinSignatures.nistp256,
                                        BuiltinSignatures.ed25519,
                                        BuiltinSignatures.rsaSHA512,
                                        BuiltinSignatures.rsa))
                        .stream()
                        .map(kind -> kind.getName())
                        .toList();
    }
}
