package org.skep.shell.ssh;

import java.net.InetAddress;
import java.security.PublicKey;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.skep.shell.users.KeyOptions;

/** The key or certificate of a login. MINA checks a certificate's signature, type, validity and source addresses. */
record OfferedKey(String user, PublicKey key, InetAddress client) {

    private static final Set<String> CRITICAL_OPTIONS = Set.of("source-address");

    /** For a certificate, returns the fingerprint of the authority. */
    String fingerprint() {
        return KeyUtils.getFingerPrint(key instanceof OpenSshCertificate certificate ? certificate.getCaPubKey() : key);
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
        if (Collections.disjoint(certificate.getPrincipals(), options.principals(user))) {
            return Optional.of("the certificate needs one of the principals " + options.principals(user));
        }
        return certificate.getCriticalOptionsMap().keySet().stream()
                .filter(name -> !CRITICAL_OPTIONS.contains(name))
                .findFirst()
                .map(name -> "the option '" + name + "' is not supported; issue a certificate without that option");
    }

    boolean allowsTerminal() {
        return !(key instanceof OpenSshCertificate certificate)
                || certificate.getExtensionsMap().containsKey("permit-pty");
    }
}
