package org.skep.git.remote;

import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.SecretValue;

/**
 * Everything that is needed to read a repository.
 *
 * @param credentials a private key for SSH; {@code TOKEN} or {@code USER:TOKEN} for HTTPS
 * @param hostKeys the fingerprints of the accepted SSH host keys
 * @param rootCertificates in PEM format, which replace the JDK's root certificates
 * @param maxBytes the limit for the download of one commit
 */
public record Remote(
        GitLocation location,
        Optional<SecretValue> credentials,
        List<String> hostKeys,
        Optional<SecretValue> rootCertificates,
        long maxBytes) {

    public Remote {
        hostKeys = List.copyOf(hostKeys);
    }

    /** Returns the credentials without the byte order mark and the line end that an editor may have added. */
    Optional<String> credentialText() {
        return credentials.map(secret -> secret.reveal().replace("\uFEFF", "").strip());
    }
}
