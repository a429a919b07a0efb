package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.BUILDX;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.LocalEngine;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

@Requires(RUNNING_ENGINE)
class EngineImagesTest {

    private static final String IMAGE = "skep-test-built:1";

    /** With the containerd image store, BuildKit asks the registry for the image of a named context first. */
    private static final String CONTEXT_IMAGE = "127.0.0.1:1/skep-test-context";

    @TempDir
    Path context;

    private final EngineClient client = LocalEngine.client();
    private final List<String> output = new CopyOnWriteArrayList<>();

    private final Map<String, String> nodeLabels = new HashMap<>();

    private Optional<Path> buildx = Optional.empty();
    private Map<String, String> contexts = Map.of();
    private Map<String, byte[]> secrets = Map.of();
    private boolean proxyCredentials = true;
    private EngineImages images;

    @BeforeEach
    void createImages(@TempDir Path state) {
        images = new EngineImages(
                client, LocalEngine.ADDRESS, Optional.of(new PulledImages(state)), nodeLabels, () -> buildx);
    }

    private void useBuildx() {
        buildx = Optional.of(Buildx.find().orElseThrow());
    }

    @AfterEach
    void clean() throws InterruptedException {
        for (String image : List.of(IMAGE, CONTEXT_IMAGE)) {
            if (images.find(image).isPresent()) {
                client.removeImageCmd(image).withForce(true).exec();
            }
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
                        false,
                        contexts,
                        secrets,
                        Set.of(context + "/token"),
                        "",
                        proxyCredentials),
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Requires(BUILDX)
    void reportsFailedStep(boolean withBuildx) throws IOException {
        if (withBuildx) {
            useBuildx();
        }
        Files.writeString(context.resolve("Dockerfile"), "FROM busybox\nRUN exit 7");

        assertThatThrownBy(() -> build("", ""))
                .hasMessageContaining("cannot build " + IMAGE)
                .hasMessageContaining("exit 7");
    }

    @Test
    void suggestsBuildxForBuildKitFeatures() throws IOException {
        Files.writeString(
                context.resolve("other"),
                "# syntax=docker/dockerfile:1\nFROM busybox\nRUN --mount=type=cache,target=/x true");

        assertThatThrownBy(() -> build("other", ""))
                .hasMessageContaining("other:3: --mount requires BuildKit")
                .extracting(e -> ((SkepException) e).hint())
                .asString()
                .contains("docker-buildx");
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

    @Test
    @Requires(BUILDX)
    void buildxSupportsBuildKitFeaturesAndRepeatsItsResult(@TempDir Path shared) throws Exception {
        useBuildx();
        Files.writeString(shared.resolve("file"), "shared");
        client.tagImageCmd("busybox", CONTEXT_IMAGE, "latest").exec();
        contexts = Map.of("shared", shared.toString(), "base", "docker-image://" + CONTEXT_IMAGE);
        String dockerfile = """
                FROM --platform=$BUILDPLATFORM base
                ARG TARGETOS
                COPY --link --from=shared file /
                RUN --mount=type=cache,target=/cache <<EOF
                echo result: $TARGETOS $(cat /file) # %s
                EOF
                """.formatted(UUID.randomUUID());

        build("", dockerfile);
        Optional<NodeImages.Present> first = images.find(IMAGE);
        build("", dockerfile);

        assertThat(output).anyMatch(line -> line.endsWith("result: linux shared"));
        assertThat(images.find(IMAGE).map(NodeImages.Present::id))
                .isPresent()
                .isEqualTo(first.map(NodeImages.Present::id));
    }

    @ParameterizedTest
    @CsvSource({"true, http://ann:p@ss@proxy.test:3128", "false, http://proxy.test:3128"})
    @Requires(BUILDX)
    void stepsGetTheProxiesOfTheHost(boolean withCredentials, String expected, @TempDir Path home) throws Exception {
        proxyCredentials = withCredentials;
        useBuildx();
        Files.writeString(
                Files.createDirectory(home.resolve(".docker")).resolve("config.json"),
                "{\"proxies\": {\"default\": {\"httpsProxy\": \"http://ann:p@ss@proxy.test:3128\"}}}");
        String realHome = System.setProperty("user.home", home.toString());
        try {
            build("", "FROM busybox\nRUN echo " + UUID.randomUUID() + " uses $HTTPS_PROXY");
        } finally {
            System.setProperty("user.home", realHome);
        }

        assertThat(output).anyMatch(line -> line.endsWith("uses " + expected));
    }

    @Test
    @Requires(BUILDX)
    void aSecretIsInNoLayerAndNoOutput() throws Exception {
        useBuildx();
        Files.writeString(context.resolve("token"), "hunter2\n");
        Files.writeString(context.resolve("kept"), UUID.randomUUID().toString());
        secrets = Map.of("token", "hunter2\n".getBytes(StandardCharsets.UTF_8));

        build("", """
                FROM busybox
                COPY . /app/
                RUN --mount=type=secret,id=token echo $(cat /run/secrets/token) has $(wc -c </run/secrets/token) bytes
                RUN echo files: $(ls /app /run/secrets/* 2>/dev/null)
                """);

        assertThat(output)
                .anyMatch(line -> line.endsWith("*** has 8 bytes"))
                .anyMatch(line -> line.endsWith("files: /app: kept"))
                .noneMatch(line -> line.contains("hunter2"));
        contexts = Map.of("all", context.toString());
        assertThatThrownBy(() -> build("", "FROM busybox")).hasMessageContaining("contains the build secret token");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Requires(BUILDX)
    void anInterruptEndsTheRunningStep(boolean withBuildx) throws Exception {
        if (withBuildx) {
            useBuildx();
        }
        String marker = UUID.randomUUID().toString();
        FutureTask<Void> build = new FutureTask<>(() -> {
            build("", "FROM busybox\nRUN sleep 600; echo " + marker);
            return null;
        });
        Thread thread = new Thread(build);
        thread.start();
        eventually("the step runs", () -> isRunning(marker));

        thread.interrupt();

        assertThatThrownBy(build::get).hasCauseInstanceOf(InterruptedException.class);
        eventually("the step has ended", () -> !isRunning(marker));
    }

    private static boolean isRunning(String marker) {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").contains(marker));
    }

    @Test
    void removesTheStagesOfTheClassicBuilderThatExceedTheLimit() throws Exception {
        String dockerfile = "FROM busybox AS first\nRUN echo %s >/a\nFROM busybox\nCOPY --from=first /a /"
                .formatted(UUID.randomUUID());
        build("", dockerfile);
        String stage = output.stream()
                .filter(line -> line.matches(" ---> \\p{XDigit}+"))
                .toList()
                .get(1)
                .substring(" ---> ".length());
        assertThat(images.find(stage)).isPresent();

        nodeLabels.put("skep.build-cache", "1k");
        build("", dockerfile);

        assertThat(images.find(stage)).isEmpty();
        assertThat(images.find(IMAGE)).isPresent();
    }

    @Test
    @Requires(BUILDX)
    void limitsOnlyTheCacheOfItsOwnBuilds(@TempDir Path otherState) throws Exception {
        useBuildx();
        String dockerfile = "FROM busybox\nRUN head -c 9999 /dev/urandom >/%s";
        String other = UUID.randomUUID().toString();
        String own = UUID.randomUUID().toString();
        build("", dockerfile.formatted(other));

        createImages(otherState);
        nodeLabels.put("skep.build-cache", "1k");
        build("", dockerfile.formatted(own));

        JsonNode usage =
                new EngineGateway(client, LocalEngine.ADDRESS).raw().get("/system/df?type=build-cache", Map.of());
        assertThat(usage.path("BuildCache").toString()).contains(other).doesNotContain(own);
    }

    @Test
    void aSecondBuildOfATagWaitsForTheFirst() throws Exception {
        CountDownLatch waiting = new CountDownLatch(1);
        FutureTask<NodeImages.TagLock> second =
                new FutureTask<>(() -> images.lockTags(Set.of("b", "c"), waiting::countDown));
        try (NodeImages.TagLock _ = images.lockTags(Set.of("a", "b"), () -> {})) {
            new Thread(second).start();
            eventually("the second build waits", () -> waiting.getCount() == 0);
            images.lockTags(Set.of("c"), () -> {}).close();
            assertThat(second).isNotDone();
        }
        second.get().close();
    }
}
