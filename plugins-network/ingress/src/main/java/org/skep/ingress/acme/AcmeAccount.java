package org.skep.ingress.acme;

import java.util.Optional;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.certificate.StoredKey;

/**
 * The swarm's account key, for all ACME servers.
 *
 * @param thumbprint the part of each challenge's response that identifies the account
 */
public record AcmeAccount(StoredKey key, String thumbprint) {

    static final ResourceType<AcmeAccount> TYPE = ResourceType.of("account", AcmeAccount.class);
    static final String NAME = "acme";

    public static Optional<AcmeAccount> of(SwarmView view) {
        return view.get(TYPE, NAME);
    }

    static AcmeAccount create() {
        StoredKey key = StoredKey.generate();
        byte[] thumbprint = JoseUtils.thumbprint(key.toKeyPair().getPublic());
        return new AcmeAccount(key, AcmeUtils.base64UrlEncode(thumbprint));
    }
}
