package org.skep.itests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes of the Docker API. */
final class ApiRoutes {

    private ApiRoutes() {}

    /** Reads the routes from the sources, because the API does not list them. Returns regular expressions. */
    static List<String> patterns() throws IOException {
        List<String> patterns = new ArrayList<>();
        try (Stream<Path> files =
                Files.walk(Distribution.sources().resolve("bundles/interfaces/docker-api/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                find("(?s)void register\\(ApiRouter.*?\n {4}}", source)
                        .flatMap(method ->
                                find("\\.(?:get\\(|add\\(\\s*\"([A-Z]+)\",)\\s*\"(/[^\"]*)\"", method.group()))
                        .forEach(route -> patterns.add(Objects.requireNonNullElse(route.group(1), "GET") + " "
                                + route.group(2).replaceAll("\\{\\*?}", "[^/ ]+")));
                find("(?s)ENGINE_PATHS = .*?;", source)
                        .flatMap(list -> find("\"(\\w+)\"", list.group()))
                        .forEach(group -> patterns.add("[A-Z]+ /" + group.group(1) + "(/\\S*)?"));
            }
        }
        return patterns;
    }

    private static Stream<MatchResult> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results();
    }
}
