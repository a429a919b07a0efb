package org.skep.shell.ssh;

import java.net.InetAddress;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.skep.access.users.KeyOptions;
import org.skep.access.users.Login;
import org.skep.api.SkepException;
import org.skep.control.access.UserRules;

/** The key or certificate of a login. MINA checks a certificate's signature. */
record OfferedKey(String user, PublicKey key, InetAddress client) {

    private static final String SOURCE_ADDRESS = "source-address";

    /** For a certificate, returns the fingerprint of the authority. */
    String fingerprint() {
        return KeyUtils.getFingerPrint(key instanceof OpenSshCertificate certificate ? certificate.getCaPubKey() : key);
    }

    /** Adds the identity and the validity of a certificate to a login of its authority. */
    Login complete(Login login) {
        if (!(key instanceof OpenSshCertificate certificate)) {
            return login;
        }
        // The end is an unsigned number, whose largest value means "forever".
        long end = certificate.getValidBefore();
        return login.withCertificate(
                List.of(
                        KeyUtils.getFingerPrint(certificate.getCertPubKey()),
                        UserRules.serialId(fingerprint(), certificate.getSerial())),
                end < 0 || end > Instant.MAX.getEpochSecond()
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochSecond(end)));
    }

    Optional<String> serial() {
        return key instanceof OpenSshCertificate certificate
                ? Optional.of(Long.toUnsignedString(certificate.getSerial()))
                : Optional.empty();
    }

    Optional<String> certificateId() {
        return key instanceof OpenSshCertificate certificate ? Optional.of(certificate.getId()) : Optional.empty();
    }

    /** Returns why a registered key with the same fingerprint does not permit this login. */
    Optional<String> findObjection(KeyOptions options) {
        if (!options.allows(client)) {
            return Optional.of("the option 'from' excludes the address");
        }
        if (!(key instanceof OpenSshCertificate certificate)) {
            return Optional.of("the key is registered only as an authority").filter(any -> options.isAuthority());
        }
        if (!options.isAuthority()) {
            return Optional.of("the signing key lacks the option 'cert-authority'");
        }
        if (certificate.getType() != OpenSshCertificate.Type.USER) {
            return Optional.of("the certificate is for a host");
        }
        if (!OpenSshCertificate.isValidNow(certificate)) {
            return Optional.of("the certificate has expired, or is not valid yet");
        }
        if (Collections.disjoint(certificate.getPrincipals(), options.principals(user))) {
            return Optional.of("the certificate needs one of the principals " + options.principals(user));
        }
        String sources = certificate.getCriticalOptionsMap().getOrDefault(SOURCE_ADDRESS, "*");
        try {
            if (!new KeyOptions(Map.of("from", sources)).allows(client)) {
                return Optional.of("the option 'source-address' excludes the address");
            }
        } catch (SkepException e) {
            return Optional.of("the option 'source-address' is invalid");
        }
        return certificate.getCriticalOptionsMap().keySet().stream()
                .filter(name -> !SOURCE_ADDRESS.equals(name))
                .findFirst()
                .map(name -> "the option '" + name + "' is not supported; issue a certificate without that option");
    }

    boolean allowsTerminal() {
        return !(key instanceof OpenSshCertificate certificate)
                || certificate.getExtensionsMap().containsKey("permit-pty");
    }
}
