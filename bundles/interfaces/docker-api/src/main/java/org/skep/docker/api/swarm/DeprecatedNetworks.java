package org.skep.docker.api.swarm;

import java.util.List;
import java.util.Optional;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.ServiceTree;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.ServiceSpec;

/** The deprecated field {@code Networks} of a service specification. {@code TaskTemplate.Networks} takes precedence. */
final class DeprecatedNetworks {

    private static final String IGNORED_WARNING =
            "Networks was ignored because TaskTemplate.Networks is set: put the networks in TaskTemplate.Networks";

    private DeprecatedNetworks() {}

    /**
     * Returns a warning if the request's {@code Networks} field is ignored. Old clients send back the unchanged value
     * that they read, which causes no warning.
     *
     * @param current the stored specification; the default instance for a new service
     */
    static Optional<List<String>> warnings(JsonValue request, ServiceSpec current) {
        if (request.get("Networks").isEmpty()) {
            return Optional.empty();
        }
        ServiceSpec sent = ServiceTree.spec(request);
        List<NetworkAttachmentConfig> deprecated = sent.getNetworksList();
        List<NetworkAttachmentConfig> taskNetworks = sent.getTask().getNetworksList();
        boolean ignored = !deprecated.isEmpty()
                && !taskNetworks.isEmpty()
                && !deprecated.equals(taskNetworks)
                && !deprecated.equals(current.getTask().getNetworksList());
        return ignored ? Optional.of(List.of(IGNORED_WARNING)) : Optional.empty();
    }
}
