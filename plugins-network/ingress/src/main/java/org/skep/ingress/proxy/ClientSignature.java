package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.monitor.DashboardRoute;
import org.skep.api.swarm.SecretValue;

/**
 * Signs the client's address that the proxy sends to the dashboard, and verifies the signature. The proxy does not send
 * the key itself, because another local program can listen on the dashboard's port while that port is closed.
 */
record ClientSignature(SecretValue key) {

    private static final String ALGORITHM = "HmacSHA256";

    static ClientSignature of(ProxyFiles files) throws IOException {
        return new ClientSignature(new SecretValue(files.dashboardKey()));
    }

    /** Returns HAProxy's rules that set the header to {@code ADDRESS SIGNATURE}. */
    String rules() {
        return "    http-request set-var-fmt(txn.signed) %[var(txn.client)]\n"
                + "    http-request set-header " + DashboardRoute.CLIENT_HEADER
                + " \"%[var(txn.signed)] %[var(txn.signed),hmac(sha256,"
                + Base64.getEncoder().encodeToString(bytes(key.reveal())) + "),base64]\"\n";
    }

    /** Returns the address in the header, if the signature is valid. */
    Optional<String> verify(String header) {
        String address = header.split(" ", 2)[0];
        return Optional.of(address)
                .filter(claimed -> MessageDigest.isEqual(bytes(header), bytes(claimed + " " + sign(claimed))));
    }

    private String sign(String address) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(bytes(key.reveal()), ALGORITHM));
            return Base64.getEncoder().encodeToString(mac.doFinal(bytes(address)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + ALGORITHM, e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
