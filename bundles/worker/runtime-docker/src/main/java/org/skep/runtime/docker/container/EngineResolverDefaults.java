package org.skep.runtime.docker.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.runtime.EngineSettings;

/** The resolver settings that the engine gives to a container: its own settings, or else those of the host. */
record EngineResolverDefaults(EngineSettings settings, Path resolvConf) {

    List<String> options() {
        List<String> configured = settings.values("dns-opts");
        return configured.isEmpty() ? hostLines("options").flatMap(List::stream).toList() : configured;
    }

    List<String> searchDomains() {
        List<String> configured = settings.values("dns-search");
        return configured.isEmpty()
                ? hostLines("search|domain").reduce(List.of(), (earlier, last) -> last)
                : configured;
    }

    private Stream<List<String>> hostLines(String keyword) {
        try {
            return Files.readString(resolvConf, StandardCharsets.ISO_8859_1)
                    .lines()
                    .map(line -> List.of(line.strip().split("\\s+")))
                    .filter(words -> words.get(0).matches(keyword))
                    .map(words -> words.subList(1, words.size()));
        } catch (IOException e) {
            return Stream.empty();
        }
    }
}
