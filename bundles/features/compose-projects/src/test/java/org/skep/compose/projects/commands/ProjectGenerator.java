package org.skep.compose.projects.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.template.Json;

/** Writes a random project that Docker Compose accepts. The compose files are JSON, so every generated value is a string. */
final class ProjectGenerator {

    /** The user's variables. */
    static final Map<String, String> ENVIRONMENT = Map.of("SET", "user value", "EMPTY", "");

    private static final List<String> NAMES = List.of("SET", "EMPTY", "UNSET", "TZ", "COLOR");
    private static final List<String> OPERATORS = List.of(":-", "-", ":+", "+");
    private static final List<String> TEXT = List.of(
            "a",
            "x y",
            " #",
            "\\",
            "\"",
            "'",
            "é",
            "=",
            ":",
            "-",
            "?",
            "$$",
            "$ ",
            "$1",
            "$SET.",
            "${TZ}",
            "${UNSET}",
            "${SET:?required}",
            "{\"a\":1}",
            "{{ .Name }}");
    private static final List<String> LOOKS_TYPED = List.of(
            "True", "no", "010", "0x1F", "1e3", "1_000", "1.10", "22:22", "~", "null", "2024-01-01", "", "a\nb\n");

    private static final List<String> UNQUOTED_VALUE =
            List.of("#ff8800", "a #c", "a\t#c", "x y ", "\\n", "a\"b", "$$", "${SET}", "${V0}", "${UNSET:-{\"a\":1}}");
    private static final List<String> DOUBLE_QUOTED_VALUE = List.of(
            "\\n",
            "\\t",
            "\\a",
            "\\0101",
            "\\012",
            "\\$SET ",
            "\\\\",
            "\\\"",
            "\\'",
            "\\q",
            " #x",
            "'",
            "\n",
            "${COLOR}");
    private static final List<String> SINGLE_QUOTED_VALUE = List.of("\\\\", "\\'", "\\n", "$SET", "\"", " #", "\n");

    private static final List<String> UNQUOTED_WORD = List.of(
            "a",
            "-x",
            "é",
            "#c",
            "\\ ",
            "\\n",
            "\\d",
            "\\\\",
            "\\\"",
            "$$X",
            "${SET}",
            "{{.A}}",
            "`a 'b' \\c`",
            "x$$(a \"b\" \\c)");
    private static final List<String> DOUBLE_QUOTED_WORD =
            List.of("", "a b", "\\$$X", "\\`", "\\\n", "\\t", "\\d", "\\\\", "\\\"", "'", "&&", "(x)", "$$(b)");
    private static final List<String> SINGLE_QUOTED_WORD = List.of("", "a b", "\\", "\\n", "\"", "$$X", ";");

    private static final List<String> PORTS =
            List.of("8080:80", ":81:80", "53:53/udp", "3000-3002:4000-4002", "3000:4000", "90-91", "127.0.0.1:82:80");
    private static final List<String> MOUNTS = List.of(
            "./a:/a", "/srv:/a:ro", "data:/a", "data:/b:ro,nocopy", "./m:/b:rslave", "/srv:/c:ro,rw", "/anonymous");

    private final Random random;
    private final Path directory;

    ProjectGenerator(long seed, Path directory) {
        this.random = new Random(seed);
        this.directory = directory;
    }

    void write(int count) throws IOException {
        Map<String, Object> services = new LinkedHashMap<>();
        Map<String, Object> overrides = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            String name = "s" + i;
            Files.writeString(directory.resolve(name + ".env"), envFile());
            Map<String, Object> service = service();
            service.put("image", "busybox");
            service.put("env_file", name + ".env");
            service.put("depends_on", List.of("included"));
            services.put(name, service);
            if (random.nextBoolean()) {
                Map<String, Object> override = service();
                override.keySet().removeIf(key -> random.nextBoolean());
                if (random.nextInt(3) == 0) {
                    override.put(pick(List.of("command", "entrypoint")), null);
                }
                overrides.put(name, override);
            }
        }
        Map<String, Object> project = Map.of(
                "include", List.of("library/compose.yaml"), "services", services, "volumes", Map.of("data", Map.of()));
        Files.writeString(directory.resolve("compose.yaml"), Json.compact(project));
        Files.writeString(directory.resolve("compose.override.yaml"), Json.compact(Map.of("services", overrides)));
        Files.writeString(directory.resolve(".env"), "TZ=Europe/Berlin\nCOLOR=#ff8800\nSET=file value\n");
        Files.writeString(
                Files.createDirectory(directory.resolve("library")).resolve("compose.yaml"),
                "services: {included: {build: {target: app}, user: '${ID:-1000}'}}\n");
    }

    private Map<String, Object> service() {
        Map<String, Object> environment = new LinkedHashMap<>();
        environment.put("A", interpolated(2));
        environment.put("B" + random.nextInt(2), interpolated(2));
        environment.put("TYPED", pick(LOOKS_TYPED));
        environment.put(pick(List.of("SET", "UNSET", "V1")), null);
        Map<String, Object> service = new LinkedHashMap<>();
        service.put("environment", random.nextBoolean() ? environment : asList(environment));
        service.put("labels", Map.of("test.l" + random.nextInt(2), interpolated(1), "test.typed", pick(LOOKS_TYPED)));
        service.put("command", command());
        service.put("entrypoint", random.nextBoolean() ? command() : List.of("init", interpolated(1)));
        service.put("ports", List.of(pick(PORTS)));
        service.put("volumes", Stream.of(pick(MOUNTS), pick(MOUNTS)).distinct().toList());
        service.put("tmpfs", List.of("/t:size=" + (1 + random.nextInt(3)) + "m"));
        return service;
    }

    private static List<String> asList(Map<String, Object> environment) {
        List<String> entries = new ArrayList<>();
        environment.forEach((name, value) -> entries.add(value == null ? name : name + "=" + value));
        return entries;
    }

    private String interpolated(int depth) {
        return several(() -> depth > 0 && random.nextBoolean()
                ? "${" + pick(NAMES) + pick(OPERATORS) + interpolated(depth - 1) + "}"
                : pick(TEXT));
    }

    private String envFile() {
        StringBuilder file = new StringBuilder("# comment\n\nEMPTY\n");
        for (int i = 0; i < 6; i++) {
            file.append(pick(List.of("", "  ", "export ")))
                    .append('V')
                    .append(i)
                    .append(pick(List.of("=", " = ", ": ")));
            String afterQuote = pick(List.of("", " # comment", "b", " W=1"));
            file.append(
                    switch (random.nextInt(3)) {
                        case 0 -> several(() -> pick(UNQUOTED_VALUE));
                        case 1 -> "\"" + several(() -> pick(DOUBLE_QUOTED_VALUE)) + "\"" + afterQuote;
                        default -> "'" + several(() -> pick(SINGLE_QUOTED_VALUE)) + "'" + afterQuote;
                    });
            file.append('\n');
        }
        return file.toString();
    }

    private String command() {
        return "run" + several(() -> pick(List.of(" ", "  ", "\n")) + several(this::wordPart))
                + pick(List.of("", "", "", " && b", " 2>log", ";b"));
    }

    private String wordPart() {
        return switch (random.nextInt(3)) {
            case 0 -> pick(UNQUOTED_WORD);
            case 1 -> "\"" + several(() -> pick(DOUBLE_QUOTED_WORD)) + "\"";
            default -> "'" + several(() -> pick(SINGLE_QUOTED_WORD)) + "'";
        };
    }

    private String several(Supplier<String> part) {
        return Stream.generate(part).limit(1L + random.nextInt(3)).collect(Collectors.joining());
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
