package org.skep.compose.projects.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.COMPOSE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.compose.Dialect;
import org.skep.compose.LocalFiles;
import org.skep.compose.Problem;
import org.skep.compose.Project;
import org.skep.compose.ProjectRequest;
import org.skep.compose.reader.ComposeReader;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.render.YamlOutput;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Compares Skep with {@code docker-compose config} on a generated project. The system property {@code skep.fuzz.seed} selects
 * another project.
 */
@Requires(COMPOSE)
class ComposeDifferentialTest {

    private static final long SEED = Long.getLong("skep.fuzz.seed", 1);
    private static final int SERVICES = 150;
    private static final String PROJECT = "shop";

    @TempDir
    Path directory;

    @Test
    void readsAndPrintsAProjectAsComposeDoes() throws IOException, InterruptedException {
        new ProjectGenerator(SEED, directory).write(SERVICES);
        ComposeReader reader = new ComposeReader(new LocalFiles(), Dialect.COMPOSE);
        ProjectRequest request = ProjectRequest.of(directory.toString(), List.of(), ProjectGenerator.ENVIRONMENT)
                .named(PROJECT);

        Map<?, ?> expected = composeServices("compose.yaml", "compose.override.yaml");
        Project project = reader.read(request);

        assertThat(project.problems()).filteredOn(Problem::fatal).isEmpty();
        assertThat(expected).hasSize(SERVICES + 1);
        expected.forEach((name, service) -> assertThat(
                        values(project.services().get(name.toString()).spec()))
                .as("service %s with seed %d", name, SEED)
                .isEqualTo(values(map(service))));

        Files.writeString(
                directory.resolve("printed.yaml"),
                YamlOutput.of(reader.join(request, true).tree()));
        Map<?, ?> readBack = composeServices("printed.yaml");

        assertThat(readBack).hasSize(SERVICES + 1);
        expected.forEach((name, service) -> assertThat(withoutEmptyMaps(readBack.get(name)))
                .as("output of config for service %s with seed %d", name, SEED)
                .isEqualTo(withoutEmptyMaps(service)));
    }

    private Map<?, ?> composeServices(String... files) throws IOException, InterruptedException {
        Path output = directory.resolve("model.json");
        Path errors = directory.resolve("errors.txt");
        ProcessBuilder builder = new ProcessBuilder(Program.pathOf("docker-compose"), "-p", PROJECT);
        for (String file : files) {
            builder.command().addAll(List.of("-f", directory.resolve(file).toString()));
        }
        builder.command().addAll(List.of("config", "--format", "json"));
        builder.environment().clear();
        builder.environment().putAll(ProjectGenerator.ENVIRONMENT);
        builder.environment().put("HOME", directory.toString());
        Process process = builder.directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("docker-compose has ended")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        List<String> messages = Files.readAllLines(errors).stream()
                .filter(line -> !line.contains("variable is not set"))
                .toList();
        assertThat(process.exitValue()).as("docker-compose: %s", messages).isZero();
        // Compose doubles each dollar in its output.
        String json = Files.readString(output).replace("$$", "$");
        return map(map(new Load(LoadSettings.builder().build()).loadFromString(json))
                .get("services"));
    }

    /** The settings of a container that are compared. */
    private record Values(
            List<String> environment,
            List<?> command,
            List<?> entrypoint,
            Map<?, ?> labels,
            List<String> ports,
            List<String> mounts,
            List<String> tmpfs) {}

    private static Values values(ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        Map<String, String> labels = new TreeMap<>(container.getLabelsMap());
        labels.keySet().removeIf(key -> !key.startsWith("test."));
        return new Values(
                container.getEnvList().stream().sorted().toList(),
                List.copyOf(container.getArgsList()),
                List.copyOf(container.getCommandList()),
                labels,
                spec.getEndpoint().getPortsList().stream()
                        .map(port -> port.getHostIp() + ":" + port.getPublishedPort() + ":" + port.getTargetPort() + "/"
                                + port.getProtocol().name().toLowerCase(Locale.ROOT))
                        .sorted()
                        .toList(),
                container.getMountsList().stream()
                        .filter(mount -> mount.getType() != Mount.Type.TMPFS)
                        .map(mount -> mount.getSource().replaceFirst("^" + PROJECT + "_", "") + ":" + mount.getTarget()
                                + ":" + mount.getReadonly())
                        .toList(),
                container.getMountsList().stream()
                        .filter(mount -> mount.getType() == Mount.Type.TMPFS)
                        .map(mount -> mount.getTarget() + ":size="
                                + (mount.getTmpfsOptions().getSizeBytes() >> 20) + "m")
                        .toList());
    }

    private static Values values(Map<?, ?> service) {
        return new Values(
                map(service.get("environment")).entrySet().stream()
                        .map(entry -> entry.getKey() + (entry.getValue() == null ? "" : "=" + entry.getValue()))
                        .sorted()
                        .toList(),
                list(service.get("command")),
                list(service.get("entrypoint")),
                map(service.get("labels")),
                list(service.get("ports")).stream()
                        .map(port -> field(port, "host_ip", "") + ":" + field(port, "published", "0") + ":"
                                + field(port, "target", "") + "/" + field(port, "protocol", ""))
                        .sorted()
                        .toList(),
                list(service.get("volumes")).stream()
                        .map(mount -> field(mount, "source", "") + ":" + field(mount, "target", "") + ":"
                                + field(mount, "read_only", "false"))
                        .toList(),
                list(service.get("tmpfs")).stream().map(Object::toString).toList());
    }

    /** Compose prints {@code volume: {}} for the short syntax of a mount, and nothing for the long syntax. */
    private static Object withoutEmptyMaps(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(ComposeDifferentialTest::withoutEmptyMaps).toList();
        }
        if (!(value instanceof Map<?, ?> mapping)) {
            return value;
        }
        Map<Object, Object> kept = new LinkedHashMap<>();
        mapping.forEach((key, element) -> {
            if (!Map.of().equals(element)) {
                kept.put(key, withoutEmptyMaps(element));
            }
        });
        return kept;
    }

    private static String field(Object mapping, String key, String otherwise) {
        return Objects.toString(map(mapping).get(key), otherwise);
    }

    private static Map<?, ?> map(Object value) {
        return value == null ? Map.of() : (Map<?, ?>) value;
    }

    private static List<?> list(Object value) {
        return value == null ? List.of() : (List<?>) value;
    }
}
