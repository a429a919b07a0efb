package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the variables and files of the Docker CLI, as the CLI does. */
record DockerConfig(Map<String, String> variables) {

    static final String REPLACED_HOST = "SKEP_SANDBOX_DOCKER_HOST";

    private static final Pattern NODE_SOCKET = Pattern.compile("unix://.*/node\\d/docker\\.sock");
    private static final String DEFAULT_CONTEXT = "default";

    EngineEndpoint endpoint() throws IOException {
        Optional<String> host = userHost();
        String context = host.isPresent()
                ? DEFAULT_CONTEXT
                : variable("DOCKER_CONTEXT")
                        .orElse(read("config.json").path("currentContext").asText());
        if (context.isEmpty() || context.equals(DEFAULT_CONTEXT)) {
            String certificates = variable("DOCKER_TLS_VERIFY")
                    .or(() -> variable("DOCKER_TLS"))
                    .map(_ -> variable("DOCKER_CERT_PATH")
                            .map(Path::of)
                            .orElse(directory())
                            .toAbsolutePath()
                            .toString())
                    .orElse("");
            return EngineEndpoint.of(host.orElse("unix:///var/run/docker.sock"), certificates);
        }
        String id = sha256(context);
        JsonNode endpoint = read("contexts/meta/" + id + "/meta.json").at("/Endpoints/docker/Host");
        if (!endpoint.isTextual()) {
            throw new SandboxException("the Docker context '" + context + "' does not exist in " + directory()
                    + ": select another context with 'docker context use', or set DOCKER_HOST");
        }
        Path certificates =
                directory().resolve("contexts/tls/" + id + "/docker").toAbsolutePath();
        return EngineEndpoint.of(endpoint.asText(), Files.isDirectory(certificates) ? certificates.toString() : "");
    }

    /** Returns the user's own {@code DOCKER_HOST}, also after {@code skep-sandbox env --docker} has replaced it. */
    Optional<String> userHost() {
        return variable("DOCKER_HOST")
                .flatMap(host -> NODE_SOCKET.matcher(host).matches() && variables.containsKey(REPLACED_HOST)
                        ? variable(REPLACED_HOST)
                        : Optional.of(host));
    }

    boolean isSandboxSocket(Path sandbox) {
        return variable("DOCKER_HOST").orElse("").startsWith("unix://" + sandbox + "/");
    }

    /** Returns the variables that the CLI adds to the containers and builds of an engine. */
    Map<String, String> proxyVariables(EngineEndpoint engine) throws IOException {
        JsonNode all = read("config.json").path("proxies");
        JsonNode proxies = all.has(engine.host()) ? all.get(engine.host()) : all.path("default");
        Map<String, String> result = new TreeMap<>();
        for (String kind : List.of("http", "https", "ftp", "no", "all")) {
            String value = proxies.path(kind + "Proxy").asText();
            if (!value.isEmpty()) {
                result.put(kind + "_proxy", value);
                result.put(kind.toUpperCase(Locale.ROOT) + "_PROXY", value);
            }
        }
        return result;
    }

    private Path directory() {
        return variable("DOCKER_CONFIG")
                .map(Path::of)
                .orElseGet(() -> Path.of(variable("HOME").orElse(System.getProperty("user.home")), ".docker"));
    }

    private JsonNode read(String name) throws IOException {
        Path file = directory().resolve(name);
        try {
            return Files.exists(file)
                    ? new ObjectMapper().readTree(Files.readAllBytes(file))
                    : MissingNode.getInstance();
        } catch (JsonProcessingException e) {
            throw new SandboxException(
                    "cannot read " + file + ": invalid JSON in line "
                            + e.getLocation().getLineNr(),
                    e);
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
