package org.skep.ingress.acme;

import java.io.IOException;
import java.util.Optional;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;

/**
 * The settings for the ACME server.
 *
 * @param trustedRoots the root certificates of the server's TLS certificate, as PEM; empty for the JVM's roots
 */
record AcmeServer(
        String directory, String email, Optional<SecretValue> trustedRoots, String eabId, SecretValue eabKey) {

    static AcmeServer of(SwarmView view) throws IOException {
        String secretName = view.setting(IngressSettings.ACME_CA_SECRET);
        Optional<SecretValue> roots = secretName.isEmpty() ? Optional.empty() : view.secret(secretName);
        if (!secretName.isEmpty() && roots.isEmpty()) {
            throw new IOException("the setting acme-ca-secret names the missing secret " + secretName);
        }
        return new AcmeServer(
                view.setting(IngressSettings.ACME_DIRECTORY),
                view.setting(IngressSettings.ACME_EMAIL),
                roots,
                view.setting(IngressSettings.ACME_EAB_ID),
                new SecretValue(view.setting(IngressSettings.ACME_EAB_KEY)));
    }
}
