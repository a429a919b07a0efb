package org.skep.overlay.wireguard;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.overlay.host.HostSystem;

/**
 * A WireGuard key pair in the Base64 format of {@code wg}.
 *
 * @param privateKey empty if only the interface has the private key
 */
record WireGuardKey(String publicKey, Optional<String> privateKey) {

    static final WireGuardKey NONE = new WireGuardKey("", Optional.empty());

    private static final int KEY_SIZE = 32;
    private static final Pattern KEY_FORMAT = Pattern.compile("[A-Za-z0-9+/]{43}=");

    /**
     * Generates a key pair. The private key is generated here and not with {@code wg genkey}, because command output
     * passes through a temporary file.
     */
    static WireGuardKey generate(HostSystem host) throws InterruptedException {
        byte[] random = new byte[KEY_SIZE];
        new SecureRandom().nextBytes(random);
        String privateKey = Base64.getEncoder().encodeToString(random) + "\n";
        return new WireGuardKey(host.run(privateKey, "wg", "pubkey").strip(), Optional.of(privateKey));
    }

    static boolean isValidPublicKey(String text) {
        return KEY_FORMAT.matcher(text).matches();
    }

    /** Returns only the public key. */
    @Override
    public String toString() {
        return publicKey;
    }
}
