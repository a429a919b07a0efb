package org.skep.shell.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.ResolvedImage;
import org.skep.protocol.PreStartStep;
import org.skep.shell.commands.testing.CommandRunner;
import org.skep.shell.commands.testing.FakeControl;
import org.skep.shell.commands.testing.FakeImages;
import org.skep.shell.commands.testing.FakeSession;
import org.skep.shell.commands.testing.Fakes;

class StackBuildTest {

    private static final String DIGEST = "sha256:" + "a".repeat(64);
    private static final String BUILT = "skep.internal/shop-web:latest@" + DIGEST;
    private static final String PROJECT = """
            services:
              web: {build: ., image: app}
              worker: {image: "app:latest"}
              db: {image: postgres}
            """;

    @TempDir
    Path directory;

    private final FakeControl control = new FakeControl();
    private final FakeImages engine = new FakeImages();
    private final FakeSession session = new FakeSession();
    private ImagePusher pusher = (image, output) -> new ResolvedImage(
            image.withDigest(DIGEST).toString(), List.of(new ResolvedImage.Platform("linux", "arm64")));

    @BeforeEach
    void writeProject() throws IOException {
        session.variable("SKEP_PWD", directory.toString());
        Files.writeString(directory.resolve("compose.yaml"), PROJECT);
    }

    private void deploy(String arguments) {
        run("-d --resolve-image never " + arguments);
    }

    private void run(String arguments) {
        CommandRunner.run(
                new StackDeploy(control, List::of, List.of(engine), List.of(pusher), InstantSource.fixed(Fakes.NOW)),
                session,
                arguments.split(" "));
    }

    private List<String> deployedImages() {
        return control.stacks.deployed.getServicesList().stream()
                .map(spec -> spec.getTask().getContainer().getImage())
                .toList();
    }

    @Test
    void pinsTheBuiltImageInEveryServiceThatUsesIt() {
        deploy("--build shop");

        assertThat(engine.built.get(0).tags()).containsExactly("skep.internal/shop-web:latest", "app");
        assertThat(deployedImages()).containsExactly(BUILT, BUILT, "postgres");
        assertThat(control.stacks
                        .deployed
                        .getServices(0)
                        .getTask()
                        .getPlacement()
                        .getPlatformsList())
                .extracting(platform -> platform.getArchitecture())
                .containsExactly("arm64");
    }

    @Test
    void deployWithoutBuildKeepsTheBuiltImage() {
        deploy("--build shop");
        control.stacks.deployed.getServicesList().forEach(spec -> control.services()
                .create(spec, null));

        deploy("shop");

        assertThat(engine.built).hasSize(1);
        assertThat(deployedImages()).containsExactly(BUILT, BUILT, "postgres");
        assertThat(session.stderr()).doesNotContain("without --build");
    }

    @Test
    void deployWithoutBuildGivesTheBuiltImageToANewService() {
        deploy("--build shop");
        control.services().create(control.stacks.deployed.getServices(0), null);

        deploy("shop");

        assertThat(deployedImages()).containsExactly(BUILT, BUILT, "postgres");
    }

    private List<String> deployedStepImages() {
        return control.stacks.deployed.getServicesList().stream()
                .flatMap(spec -> spec.getTask().getPreStartList().stream())
                .map(PreStartStep::getImage)
                .toList();
    }

    @Test
    void pinsTheBuiltImageInPreStartSteps() throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  web: {build: ., image: app}
                  db: {image: postgres, pre_start: [{image: app}, {image: busybox}, {command: check}]}
                """);
        deploy("--build shop");
        assertThat(deployedStepImages()).containsExactly(BUILT, "busybox", "");
        control.stacks.deployed.getServicesList().forEach(spec -> control.services()
                .create(spec, null));

        deploy("shop");

        assertThat(deployedStepImages()).containsExactly(BUILT, "busybox", "");
    }

    @Test
    void resolvesOnlyTheStoredImagesOfPreStartSteps() throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  db: {image: postgres, pre_start: [{image: skep.internal/shop-web}, {image: busybox}]}
                """);
        control.registries.images.put("skep.internal/shop-web", new ResolvedImage(BUILT, List.of()));

        run("-d shop");

        assertThat(deployedStepImages()).containsExactly(BUILT, "busybox");
    }

    @Test
    void deploysNothingIfAnImageCannotBeStored() {
        pusher = (image, output) -> {
            throw SkepException.resource("IMAGE_STORE_FULL", "the quota is used up", "", null);
        };

        assertThatThrownBy(() -> deploy("--build shop")).hasMessage("the quota is used up");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void deploysNothingIfAnImageWasRemovedDuringTheBuild() {
        control.registries.failure = Optional.of(SkepException.user(ErrorCodes.NOT_FOUND, "no such image", ""));

        assertThatThrownBy(() -> deploy("--build shop"))
                .hasMessage("cannot deploy web: its image " + BUILT + " was removed during the build");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void buildsNothingWithoutAContextOrInADryRun() {
        session.variable("SKEP_PWD", "").input(new ByteArrayInputStream(PROJECT.getBytes(StandardCharsets.UTF_8)));

        assertThatThrownBy(() -> deploy("--build shop -")).hasMessageContaining("has no build context");
        assertThatThrownBy(() -> deploy("--build --dry-run shop")).hasMessageContaining("cannot be combined");
        assertThat(engine.built).isEmpty();
    }
}
