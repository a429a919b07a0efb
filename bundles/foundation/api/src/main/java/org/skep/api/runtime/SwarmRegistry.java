package org.skep.api.runtime;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.SkepException;

/**
 * The OCI registry on this node's loopback address, which serves the images that the swarm stores. Only a manager's
 * registry accepts pushes. This service is available while the node is in a swarm. Thread-safe.
 */
@ProviderType
public interface SwarmRegistry {

    /**
     * Returns the image's current digest and its platforms.
     *
     * @throws SkepException {@code NOT_FOUND} if the swarm does not store the image
     */
    ResolvedImage resolve(SwarmImageName image) throws InterruptedException;

    /** Creates credentials for one pull or push over plain HTTP. */
    Login login();

    /** Like {@link #login}, for another port, which serves HTTPS with a certificate from {@link #caCertificate}. */
    Login tlsLogin();

    /** Returns the certificate of this node's CA, as PEM. */
    String caCertificate();

    /** Access to the registry. Closing the login revokes its credentials. */
    @ProviderType
    interface Login extends AutoCloseable {

        /** Returns the registry's address, and the credentials for basic authentication. */
        RegistryCredentials credentials();

        /**
         * Returns why the registry last failed to store or fetch data for this login. Some engines report only the
         * HTTP status.
         */
        Optional<SkepException> failure();

        @Override
        void close();
    }
}
