package org.skep.api.swarm;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Declares the secrets that a plug-in reads. Register an implementation as a service. While the plug-in runs on the
 * leader, Skep refuses to remove such a secret, to give it content that the plug-in cannot use, and to store a service
 * with a new reference that does not work. Methods must return within two seconds.
 */
public interface SecretReferences {
    /**
     * One use of a secret.
     *
     * @param user the object that uses the secret, such as {@code route example.com of service web}
     * @param problem returns why the content cannot be used, without quoting the content; empty if it can be used
     */
    record Use(String secret, String user, Function<SecretValue, Optional<String>> problem) {
        /** Creates a use that accepts any content. */
        public Use(String secret, String user) {
            this(secret, user, content -> Optional.empty());
        }
    }

    /** Returns the uses by a service's options. Also called for old revisions that still serve or may return. */
    default List<Use> ofService(ServiceDefinition service) {
        return List.of();
    }

    /**
     * Returns the names of the services whose {@linkplain ServiceInfo#servingDefinitions serving} or current definitions
     * may use the secret, for example from an {@link Index}. If the result is empty, Skep passes every service to
     * {@link #ofService}.
     */
    default Optional<Set<String>> findServices(String secret) {
        return Optional.empty();
    }

    /** Returns the uses by the plug-in's resources and settings. */
    default List<Use> ofResources() {
        return List.of();
    }
}
