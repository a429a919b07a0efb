package org.skep.runtime.docker.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.GenericResource;
import org.skep.api.runtime.RuntimeInfo;

/** Parses the engine's {@code /info} response. */
public record EngineInfo(JsonNode info) {

    private static final Pattern REMAPPED_ROOT = Pattern.compile("/(\\d{1,10})\\.(\\d{1,10})$");

    public RuntimeInfo toRuntimeInfo(ManagedPlugins plugins) {
        List<String> logDrivers = new ArrayList<>(plugins.names("logdriver"));
        info.at("/Plugins/Log").forEach(name -> logDrivers.add(name.asText()));
        return new RuntimeInfo(
                info.path("ServerVersion").asText(),
                info.path("OSType").asText(),
                info.path("Architecture").asText(),
                TimeUnit.SECONDS.toNanos(info.path("NCPU").asLong()),
                info.path("MemTotal").asLong(),
                logDrivers,
                genericResources(),
                labels());
    }

    /** As in swarm mode, a label without an equals sign is ignored. */
    private Map<String, String> labels() {
        Map<String, String> labels = new HashMap<>();
        for (JsonNode label : info.path("Labels")) {
            String[] parts = label.asText().split("=", 2);
            if (parts.length == 2) {
                labels.put(parts[0], parts[1]);
            }
        }
        return labels;
    }

    /**
     * Maps a file owner inside a container to the owner on the host. With userns-remap, the engine's root directory is
     * named after the first remapped UID and GID.
     */
    public FileOwner onHost(FileOwner owner) {
        Matcher remappedIds = REMAPPED_ROOT.matcher(info.path("DockerRootDir").asText());
        for (JsonNode option : info.path("SecurityOptions")) {
            if (option.asText().startsWith("name=userns") && remappedIds.find()) {
                return new FileOwner(
                        owner.uid() + Long.parseLong(remappedIds.group(1)),
                        owner.gid() + Long.parseLong(remappedIds.group(2)));
            }
        }
        return owner;
    }

    private List<GenericResource> genericResources() {
        List<GenericResource> resources = new ArrayList<>();
        for (JsonNode resource : info.path("GenericResources")) {
            JsonNode named = resource.path("NamedResourceSpec");
            JsonNode discrete = resource.path("DiscreteResourceSpec");
            resources.add(
                    named.isObject()
                            ? GenericResource.named(
                                    named.path("Kind").asText(),
                                    named.path("Value").asText())
                            : GenericResource.discrete(
                                    discrete.path("Kind").asText(),
                                    discrete.path("Value").asLong()));
        }
        return resources;
    }
}
