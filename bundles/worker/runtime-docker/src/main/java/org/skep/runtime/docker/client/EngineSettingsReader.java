package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.skep.api.runtime.EngineSettings;

/** Reads the settings once for each run of the engine, because the engine applies most settings only when it starts. */
@Component
public final class EngineSettingsReader implements EngineSettings {
    private static final Map<String, String> FLAG_NAMES = Map.of("dns-opts", "dns-opt");

    private record Snapshot(long startedAt, List<String> arguments, JsonNode file) {}

    private final Path root;
    private Snapshot snapshot = new Snapshot(-1, List.of(), MissingNode.getInstance());

    public EngineSettingsReader() {
        this(Path.of("/"));
    }

    /** @param root the root directory of the engine's host */
    public EngineSettingsReader(Path root) {
        this.root = root;
    }

    @Override
    public boolean areKnown() {
        return snapshot().arguments().stream().limit(1).anyMatch(program -> program.contains("dockerd"));
    }

    @Override
    public List<String> values(String key) {
        Snapshot current = snapshot();
        List<String> values = flagValues(current.arguments(), FLAG_NAMES.getOrDefault(key, key));
        if (key.equals("dns")) {
            // The engine splits only the values of this flag at commas.
            values = values.stream()
                    .flatMap(Pattern.compile(",")::splitAsStream)
                    .map(String::strip)
                    .collect(Collectors.toCollection(ArrayList::new));
        }
        JsonNode configured = current.file().path(key);
        if (configured.isValueNode()) {
            values.add(configured.asText());
        }
        for (JsonNode value : configured) {
            values.add(value.asText());
        }
        return values;
    }

    private synchronized Snapshot snapshot() {
        long startedAt = root.resolve("run/docker.pid").toFile().lastModified();
        if (startedAt != snapshot.startedAt()) {
            String pid = read("/run/docker.pid").replaceAll("\\D", "");
            List<String> arguments = List.of(read("/proc/" + pid + "/cmdline").split("\0"));
            String file =
                    flagValues(arguments, "config-file").stream().findFirst().orElse("/etc/docker/daemon.json");
            snapshot = new Snapshot(startedAt, arguments, readJson(file));
        }
        return snapshot;
    }

    /** A flag without a value is true. */
    private static List<String> flagValues(List<String> arguments, String name) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith("--" + name + "=")) {
                values.add(arguments.get(i).split("=", 2)[1]);
            } else if (arguments.get(i).equals("--" + name)) {
                boolean hasValue =
                        i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("-");
                values.add(hasValue ? arguments.get(i + 1) : "true");
            }
        }
        return values;
    }

    private JsonNode readJson(String file) {
        try {
            return new ObjectMapper().readTree(root.resolve("./" + file).toFile());
        } catch (IOException e) {
            // The file is optional, and the engine does not start with an invalid file.
            return MissingNode.getInstance();
        }
    }

    private String read(String file) {
        try {
            return Files.readString(root.resolve("." + file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
