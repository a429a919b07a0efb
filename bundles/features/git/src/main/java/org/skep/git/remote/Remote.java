package org.skep.git.remote;

import java.util.List;
import java.util.Optional;
import org.skep.api.file.TextLines;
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
        return credentials.map(
                secret -> TextLines.stripByteOrderMark(secret.reveal()).strip());
    }

    /** Only a hint for a refused login, because a password can have any of these forms. */
    Optional<String> describeMalformedToken() {
        String text = credentialText().orElse("");
        if (location.usesSsh()) {
            return Optional.empty();
        }
        if (text.contains("\0") || text.contains("\uFFFD")) {
            return Optional.of("is in UTF-16 or another encoding");
        }
        if (text.lines().count() > 1) {
            return Optional.of("has several lines");
        }
        if (text.matches("(export\\s+)?\\w+\\s*=[^=].*")) {
            return Optional.of("has the form NAME=VALUE");
        }
        return text.matches(".*([\"']).*\\1") ? Optional.of("has quotes") : Optional.empty();
    }
}
