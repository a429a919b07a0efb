package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.runtime.docker.LocalEngine;
import org.skep.runtime.docker.client.EngineClient;

@EnabledIf(value = "org.skep.runtime.docker.LocalEngine#isReady", disabledReason = LocalEngine.NEEDED)
class EngineImagesTest {

    private static final String IMAGE = "skep-test-built:1";

    @TempDir
    Path context;

    private final EngineClient client = LocalEngine.client();
    private final EngineImages images = new EngineImages(client, LocalEngine.ADDRESS);
    private final List<String> output = new ArrayList<>();

    @AfterEach
    void clean() throws InterruptedException {
        if (images.find(IMAGE).isPresent()) {
            client.removeImageCmd(IMAGE).withForce(true).exec();
        }
        client.deactivate();
    }

    private void build(String dockerfile, String inline) throws InterruptedException {
        build(List.of(IMAGE), dockerfile, inline);
    }

    private void build(List<String> tags, String dockerfile, String inline) throws InterruptedException {
        images.build(
                new ImageBuild(
                        tags,
                        context.toString(),
                        dockerfile,
                        inline,
                        "",
                        Map.of("WORD", "hello"),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        "none",
                        0,
                        false,
                        false),
                output::add);
    }

    @Test
    void buildsFromADirectory() throws Exception {
        Files.writeString(
                context.resolve("Dockerfile"),
                "FROM busybox\nARG WORD\nVOLUME /data\nCOPY . /app/\nRUN echo $WORD; ls -A /app");
        Files.writeString(context.resolve("kept"), "");
        Files.writeString(context.resolve("left"), "");
        Files.writeString(context.resolve(".dockerignore"), "left\nDockerfile\n.dockerignore");

        build("", "");

        assertThat(images.find(IMAGE)).hasValueSatisfying(image -> {
            assertThat(image.id()).startsWith("sha256:");
            assertThat(image.volumes()).containsExactly("/data");
        });
        assertThat(output).contains("hello", "kept").doesNotContain("left", "Dockerfile");
    }

    @Test
    void buildsInlineDockerfileWithoutAddingFiles() throws Exception {
        Files.writeString(context.resolve("kept"), "");

        build("", "FROM busybox\nCOPY . /app/\nRUN ls -A /app | wc -l");

        assertThat(output).contains("1");
    }

    @Test
    void reportsFailedStep() throws IOException {
        Files.writeString(context.resolve("Dockerfile"), "FROM busybox\nRUN exit 7");

        assertThatThrownBy(() -> build("", ""))
                .hasMessageContaining("cannot build " + IMAGE)
                .hasMessageContaining("exit 7");
    }

    @Test
    void suggestsDockerBuildForBuildKitFeatures() throws IOException {
        Files.writeString(
                context.resolve("other"),
                "# syntax=docker/dockerfile:1\nFROM busybox\nRUN --mount=type=cache,target=/x true");

        assertThatThrownBy(() -> build("other", ""))
                .hasMessageContaining("other:3: --mount requires BuildKit, which only the Docker CLI supports")
                .extracting(e -> ((SkepException) e).hint())
                .asString()
                .startsWith("docker build -t " + IMAGE + " -f ");
    }

    @Test
    void reportsMissingDockerfile() {
        assertThatThrownBy(() -> build("", ""))
                .hasMessageContaining("cannot find the Dockerfile " + context.resolve("Dockerfile"));
    }

    @Test
    void rejectsTheTagOfAStoredDigest() {
        String reserved = "skep.internal/app:sha256-" + "a".repeat(64);

        assertThatThrownBy(() -> build(List.of(IMAGE, reserved), "", ""))
                .hasMessage("cannot build " + reserved + ": tags of the form sha256-HEX are reserved");
    }
}
