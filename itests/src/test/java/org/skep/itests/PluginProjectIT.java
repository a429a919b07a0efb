package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requirement;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Builds the projects of {@code plugin new} and the examples against the distribution, outside the source tree. */
class PluginProjectIT {

    private static final List<String> KINDS = List.of("volume", "network", "command", "controller");

    private static SkepNode node;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        node = SkepNode.started("plugin-project");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    @LongTest
    void newProjectsPassTheirTestsAndRun() throws IOException {
        for (String kind : KINDS) {
            skepInDirectory("plugin", "new", kind, "my-" + kind).expectSuccess();
        }
        assertThat(skepInDirectory("plugin", "new", "command", "my-volume")
                        .expect(1)
                        .err())
                .contains("already exists");

        build(KINDS.stream().map(kind -> "my-" + kind).toList());

        node.init();
        for (String kind : KINDS) {
            assertThat(directory.resolve("my-" + kind + "/target/surefire-reports"))
                    .isDirectoryContaining("glob:**Test.xml");
            Result install = skepInDirectory(
                    "plugin", "install", "my-" + kind + "/target/org.example.my-" + kind + "-1.0.0.jar");
            assertThat(install.expect(0).err()).isEmpty();
        }
        assertThat(node.skep("my-command", "hello").expectSuccess()).contains("Hello, swarm");
        node.skep("network", "create", "-d", "my-network", "lan").expectSuccess();
        node.createService(
                "db",
                "--mount",
                "type=volume,source=data,target=/data,volume-driver=my-volume",
                "any",
                "sleep",
                "1000");
        assertThat(node.stateDir().resolve("my-volume-volumes/data")).isDirectory();
        await("the controller stores the image")
                .atMost(Duration.ofSeconds(60))
                .until(() -> node.skep("plugin", "ps", "org.example.my-controller")
                        .out()
                        .contains("Resources: "));
    }

    @Test
    void embedsAJdbcDriverAsTheManualShows() throws IOException {
        String manual = Files.readString(Distribution.sources().resolve("docs/guides/write-a-plugin.md"));
        String recipe = manual.substring(manual.indexOf("## Embed a library"));
        skepInDirectory("plugin", "new", "command", "report").expectSuccess();
        Path project = directory.resolve("report");
        replace(project.resolve("pom.xml"), "</dependencies>", codeBlock(recipe, "xml") + "</dependencies>");
        Files.writeString(project.resolve("bnd.bnd"), codeBlock(recipe, "properties"));
        Path command = project.resolve("src/main/java/org/example/command/HelloCommand.java");
        replace(
                command,
                "import org.skep.api.command.Session;",
                "import org.skep.api.command.Session; import java.sql.*; import java.util.*;");
        replace(
                command,
                "return Outcome.text(",
                "String url = \"jdbc:h2:mem:\"; try {" + codeBlock(recipe, "java")
                        + "} catch (SQLException e) { throw new IllegalStateException(e); } return Outcome.text(");

        build(List.of("report"), "-DskipTests");

        node.skep(
                        "bundle",
                        "install",
                        project.resolve("target/org.example.report-1.0.0.jar").toString())
                .expectSuccess();
        assertThat(node.skep("report", "hello").expectSuccess()).startsWith("H2");
    }

    private static String codeBlock(String markdown, String language) {
        return markdown.split("```" + language + "\n", 2)[1].split("```", 2)[0];
    }

    private static void replace(Path file, String text, String replacement) throws IOException {
        assertThat(file).content().containsOnlyOnce(text);
        Files.writeString(file, Files.readString(file).replace(text, replacement));
    }

    @Test
    @Requires(Requirement.SSH)
    void sendsTheProjectAsAnArchiveOverSsh() {
        assertThat(node.ssh("plugin", "new", "volume", "remote").expect(1).err())
                .contains("--tar");

        byte[] archive = node.ssh("plugin", "new", "volume", "remote", "--tar")
                .expectSuccess()
                .getBytes(StandardCharsets.ISO_8859_1);

        ProcessRunner.run(List.of("tar", "x", "-C", directory.toString()), archive, Map.of())
                .expectSuccess();
        assertThat(directory.resolve("remote/pom.xml")).content().contains("org.example.remote");
    }

    @Test
    void shipsSourcesAndJavadoc() {
        assertThat(entries("api", "sources")).contains("org/skep/api/volume/VolumeDriver.java");
        assertThat(entries("api", "javadoc")).contains("org/skep/api/volume/VolumeDriver.html");
        assertThat(entries("testkit", "sources")).contains("org/skep/testkit/TestSwarm.java");
        assertThat(entries("testkit", "javadoc")).contains("org/skep/api/testing/VolumeDriverContract.html");
    }

    @Test
    @LongTest
    void examplesBuildWithTheDistribution() throws IOException {
        Path home = Distribution.unpack().home();
        ProcessRunner.run(List.of("cp", "-r", home.resolve("share/doc/examples").toString(), directory.toString()))
                .expectSuccess();

        build(List.of("examples/plugin", "examples/autoscaler"), "-Dskep.home=" + home);

        assertThat(directory.resolve("examples/plugin/target/org.example.scratch-1.0.0.jar"))
                .exists();
        assertThat(directory.resolve("examples/autoscaler/target/surefire-reports"))
                .isDirectoryContaining("glob:**AutoscalerTest.xml");
    }

    private static List<String> entries(String artifact, String classifier) {
        Distribution distribution = Distribution.unpack();
        Path jar = distribution
                .home()
                .resolve("share/sdk/org.skep." + artifact + "-" + distribution.version() + "-" + classifier + ".jar");
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.stream().map(JarEntry::getName).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Result skepInDirectory(String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
        command.addAll(node.skepCommand(arguments));
        return ProcessRunner.run(command);
    }

    /** Builds all projects in one run of Maven, which is several times faster than separate runs. */
    private void build(List<String> projects, String... options) throws IOException {
        Path pom = Files.writeString(directory.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>test</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
                  <modules>%s</modules>
                </project>
                """.formatted(projects.stream()
                .map(project -> "<module>" + project + "</module>")
                .collect(Collectors.joining())));
        // The inherited MAVEN_OPTS may already select a garbage collector.
        String quickStart = "-XX:TieredStopAtLevel=1";
        List<String> command = new ArrayList<>(List.of(
                Distribution.sources().resolve("mvnw").toString(),
                "-B",
                "-q",
                "-f",
                pom.toString(),
                "-DargLine=" + quickStart,
                "package"));
        command.addAll(List.of(options));
        ProcessRunner.run(
                        command,
                        new byte[0],
                        Map.of("MAVEN_OPTS", System.getenv().getOrDefault("MAVEN_OPTS", "") + " " + quickStart),
                        Duration.ofMinutes(10))
                .expectSuccess();
    }
}
