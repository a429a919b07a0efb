package org.skep.provisioning;

import static java.util.Comparator.comparing;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.sshd.client.config.hosts.KnownHostEntry;
import org.apache.sshd.client.keyverifier.KnownHostsServerKeyVerifier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.NamedFactory;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.signature.Signature;

/**
 * Verifies host keys against an OpenSSH {@code known_hosts} file. An unknown key is rejected, and the key's fingerprint
 * is recorded so that the user can confirm the key.
 */
final class HostKeyVerifier {

    private final Path knownHostsFile;
    private final String trustedFingerprint;
    private final KnownHostsServerKeyVerifier verifier;
    /** The fingerprints of rejected keys by key type, in the order in which the host offered them. */
    private final Map<String, String> rejectedFingerprints = Collections.synchronizedMap(new LinkedHashMap<>());

    private volatile boolean keyChanged;
    private volatile boolean mayHaveOtherKeys;

    /**
     * @param trustedFingerprint the fingerprint of a key to accept even if {@code known_hosts} does not list it, or
     *     empty
     */
    HostKeyVerifier(Path knownHostsFile, String trustedFingerprint) {
        this.knownHostsFile = knownHostsFile;
        this.trustedFingerprint = trustedFingerprint;
        verifier = new KnownHostsServerKeyVerifier(this::verifyUnknownHost, knownHostsFile);
        verifier.setModifiedServerKeyAcceptor((session, address, entry, expected, actual) -> {
            keyChanged = !isTrusted(actual);
            return !keyChanged;
        });
    }

    KnownHostsServerKeyVerifier verifier() {
        return verifier;
    }

    /**
     * Orders the host key algorithms: known key types first, then Ed25519, which OpenSSH prefers. Rejected key types
     * come last.
     */
    List<NamedFactory<Signature>> orderAlgorithms(SshAddress address, List<NamedFactory<Signature>> algorithms)
            throws IOException {
        mayHaveOtherKeys = false;
        Set<String> knownTypes = Files.notExists(knownHostsFile)
                ? Set.of()
                : KnownHostEntry.readKnownHostEntries(knownHostsFile).stream()
                        .filter(entry -> entry.isHostMatch(address.host(), address.port()))
                        .map(entry -> entry.getKeyEntry().getKeyType())
                        .collect(Collectors.toSet());
        return algorithms.stream()
                .sorted(comparing((NamedFactory<Signature> algorithm) ->
                                rejectedFingerprints.containsKey(keyType(algorithm)))
                        .thenComparing(algorithm -> !knownTypes.contains(keyType(algorithm)))
                        .thenComparing(algorithm -> !keyType(algorithm).equals(KeyPairProvider.SSH_ED25519)))
                .toList();
    }

    /** Maps a signature algorithm to its key type, because several algorithms use the same RSA key. */
    private static String keyType(NamedFactory<Signature> algorithm) {
        return KeyUtils.getCanonicalKeyType(algorithm.getName());
    }

    private boolean verifyUnknownHost(ClientSession session, SocketAddress address, PublicKey key) {
        return isTrusted(key);
    }

    private boolean isTrusted(PublicKey key) {
        String fingerprint = KeyUtils.getFingerPrint(key);
        boolean matches = fingerprint.equals(trustedFingerprint);
        if (matches) {
            // Forget the rejected keys, so that a later failure is reported as a login failure and not as a host key
            // mismatch.
            rejectedFingerprints.clear();
        }
        mayHaveOtherKeys = !matches && rejectedFingerprints.putIfAbsent(KeyUtils.getKeyType(key), fingerprint) == null;
        return matches;
    }

    /** Returns the fingerprint of the first rejected key, or an empty string. */
    String rejectedFingerprint() {
        return rejectedFingerprints.values().stream().findFirst().orElse("");
    }

    /** Returns whether the last attempt rejected a new key type, in which case the host may have more keys to try. */
    boolean mayHaveOtherKeys() {
        return mayHaveOtherKeys;
    }

    /** Returns whether {@code known_hosts} lists a different key for the host. */
    boolean keyChanged() {
        return keyChanged;
    }
}
