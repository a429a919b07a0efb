package org.skep.docker.api.swarm;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.ServiceSpec;
import org.skep.template.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the X-Registry-Auth header of a service request. The swarm stores one login per registry, and the service
 * refers to that registry.
 */
record RegistryAuthHeader(Control control) {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryAuthHeader.class);
    private static final String HEADER = "X-Registry-Auth";

    ServiceSpec apply(ApiCall call, ServiceSpec spec) {
        String registry =
                RegistryLogins.registryOf(spec.getTask().getContainer().getImage());
        Optional<String> login = call.exchange().header(HEADER).flatMap(RegistryAuthHeader::parse);
        login.filter(credentials -> !call.exchange().scope().isLimited() && mayStore(registry, credentials))
                .ifPresent(credentials -> control.registries().login(registry, credentials));
        boolean hasRegistry =
                !spec.getTask().getContainer().getPullOptions().getRegistry().isEmpty();
        if (login.isEmpty() && !hasRegistry) {
            return spec;
        }
        ServiceSpec.Builder builder = spec.toBuilder();
        builder.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistry(registry);
        return builder.build();
    }

    /** Some clients send their stored password with each request, even if that password has expired. */
    private boolean mayStore(String registry, String credentials) {
        if (!control.images().hasOtherLogin(registry, credentials)) {
            return true;
        }
        JsonValue login = JsonReader.read(credentials.getBytes(StandardCharsets.UTF_8));
        UnaryOperator<String> field =
                name -> login.get(name).map(JsonValue::text).orElse("");
        String server = registry.equals(RegistryLogins.DEFAULT) ? "" : registry;
        String cause = "this node has no engine";
        try {
            if (control.images()
                    .verify(new RegistryCredentials(
                            server, field.apply("username"), field.apply("password"), field.apply("identitytoken")))
                    .isPresent()) {
                return true;
            }
        } catch (SkepException e) {
            cause = e.code();
        }
        LOG.warn(
                "Keeping the login for registry {}, because the registry has not accepted the login of a request: {}",
                registry,
                cause);
        return false;
    }

    /** Returns empty if the header has no credentials or is malformed. Docker also ignores such headers. */
    private static Optional<String> parse(String header) {
        try {
            byte[] json =
                    Base64.getDecoder().decode(header.strip().replace('-', '+').replace('_', '/'));
            JsonValue login = JsonReader.read(json);
            // Some clients send all fields even without credentials.
            boolean hasCredentials = Stream.of("username", "identitytoken")
                    .flatMap(field -> login.get(field).stream())
                    .anyMatch(value -> !value.isEmpty());
            return hasCredentials ? Optional.of(Json.compact(login.value())) : Optional.empty();
        } catch (IllegalArgumentException | SkepException e) {
            return Optional.empty();
        }
    }
}
