package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Docker client's {@code config.json} of the user that runs the daemon. */
record HostDockerConfig(JsonNode content) {
    private static final Logger LOG = LoggerFactory.getLogger(HostDockerConfig.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DOCKER_HUB = "docker.io";
    private static final Set<String> DOCKER_HUB_ALIASES = Set.of("index.docker.io", "registry-1.docker.io");

    /** Call this for each request, because {@code docker login} can change the file at any time. */
    static HostDockerConfig read() {
        Path file = Optional.ofNullable(System.getenv("DOCKER_CONFIG"))
                .filter(directory -> !directory.isEmpty())
                .map(Path::of)
                .orElseGet(() -> Path.of(System.getProperty("user.home"), ".docker"))
                .resolve("config.json");
        try {
            return new HostDockerConfig(Files.exists(file) ? JSON.readTree(file.toFile()) : MissingNode.getInstance());
        } catch (IOException e) {
            // The exception may quote a login.
            LOG.warn("Ignoring the logins and proxies in {}, because the file is unreadable or is not JSON", file);
            return new HostDockerConfig(MissingNode.getInstance());
        }
    }

    /**
     * Returns the headers of a request for an image.
     *
     * @param registryAuth the swarm's login; empty to use the host's login
     */
    static Map<String, String> authHeaders(String image, String registryAuth) {
        return Optional.of(registryAuth)
                .filter(auth -> !auth.isEmpty())
                .or(() -> read().findLogin(image))
                .map(auth -> Map.of("X-Registry-Auth", auth))
                .orElse(Map.of());
    }

    Optional<String> findLogin(String image) {
        String registry = image.matches("([^/]*[.:A-Z][^/]*|localhost)/.*") ? host(image) : DOCKER_HUB;
        return logins().entrySet().stream()
                .filter(login -> host(login.getKey()).equals(registry))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private static String host(String address) {
        String host = address.replaceFirst("^https?://", "").replaceFirst("/.*", "");
        return DOCKER_HUB_ALIASES.contains(host) ? DOCKER_HUB : host;
    }

    /** Returns the logins by registry address, as values of {@code X-Registry-Auth}. */
    Map<String, String> logins() {
        Map<String, String> logins = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : content.path("auths").properties()) {
            JsonNode stored = entry.getValue();
            String[] pair = decode(entry.getKey(), stored.path("auth").asText()).split(":", 2);
            String user = pair.length == 2 ? pair[0] : stored.path("username").asText();
            String token = stored.path("identitytoken").asText();
            // The entry is empty if a credential helper has the login.
            if (!user.isEmpty() || !token.isEmpty()) {
                JsonNode login = JsonNodeFactory.instance
                        .objectNode()
                        .put("username", user)
                        .put(
                                "password",
                                pair.length == 2
                                        ? pair[1]
                                        : stored.path("password").asText())
                        .put("identitytoken", token)
                        .put("serveraddress", entry.getKey());
                logins.put(
                        entry.getKey(),
                        Base64.getUrlEncoder().encodeToString(login.toString().getBytes(StandardCharsets.UTF_8)));
            }
        }
        return logins;
    }

    private static String decode(String registry, String auth) {
        try {
            return new String(Base64.getDecoder().decode(auth), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring the host's login for {}, which is damaged: run \"docker login\" again", registry);
            return "";
        }
    }

    /** Returns the proxies that {@code docker build} gives to {@code RUN} steps; a missing node if none are set. */
    JsonNode proxies() {
        return content.path("proxies");
    }

    /** Removes everything between the scheme and the last {@code @}, because passwords are often not escaped. */
    JsonNode proxiesWithoutCredentials() {
        ObjectNode engines = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> engine : proxies().properties()) {
            ObjectNode urls = engines.putObject(engine.getKey());
            for (Map.Entry<String, JsonNode> url : engine.getValue().properties()) {
                urls.put(url.getKey(), url.getValue().asText().replaceFirst("(?s)^(\\w+://)?.*@", "$1"));
            }
        }
        return engines;
    }

    /** Leaves out the logins. */
    @Override
    public String toString() {
        return "config.json";
    }
}
