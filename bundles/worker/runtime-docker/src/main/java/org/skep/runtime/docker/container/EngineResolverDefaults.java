package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the resolver settings that the engine gives to a container. The engine's API does not report these settings, so
 * this class reads the engine's own sources: its flags, its configuration file, and the host's resolv.conf.
 *
 * @param root the root directory of the engine's host
 */
record EngineResolverDefaults(Path root) {

    private static final ObjectMapper JSON = new ObjectMapper();

    List<String> options() {
        List<String> configured = setting("--dns-opt", "dns-opts");
        return configured.isEmpty() ? hostLines("options").flatMap(List::stream).toList() : configured;
    }

    List<String> searchDomains() {
        List<String> configured = setting("--dns-search", "dns-search");
        return configured.isEmpty()
                ? hostLines("search|domain").reduce(List.of(), (earlier, last) -> last)
                : configured;
    }

    private List<String> setting(String flag, String key) {
        String arguments = read("/proc/" + read("/run/docker.pid").replaceAll("\\D", "") + "/cmdline");
        List<String> values = new ArrayList<>(flagValues(arguments, flag).toList());
        String file = flagValues(arguments, "--config-file").findFirst().orElse("/etc/docker/daemon.json");
        try {
            JSON.readTree(root.resolve("./" + file).toFile()).path(key).forEach(value -> values.add(value.asText()));
        } catch (IOException e) {
            // The file is optional, and the engine does not start with an invalid file.
        }
        return values;
    }

    private static Stream<String> flagValues(String arguments, String flag) {
        return Pattern.compile("\0" + flag + "[=\0]([^\0]+)")
                .matcher(arguments)
                .results()
                .map(match -> match.group(1));
    }

    private Stream<List<String>> hostLines(String keyword) {
        return read("/etc/resolv.conf")
                .lines()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> words.get(0).matches(keyword))
                .map(words -> words.subList(1, words.size()));
    }

    private String read(String file) {
        try {
            return Files.readString(root.resolve("." + file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
