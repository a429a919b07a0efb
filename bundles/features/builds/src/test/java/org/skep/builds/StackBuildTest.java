package org.skep.builds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.stack.StackDeploy;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeImages;
import org.skep.shell.commands.testing.FakeSwarmBuilds;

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
    private final FakeSwarmBuilds builds = new FakeSwarmBuilds();
    private FakeImages engine = new FakeImages();
    private final FakeSession session = new FakeSession();
    private ImagePusher pusher = (image, output) -> new ResolvedImage(
            image.withDigest(DIGEST).toString(), List.of(new ResolvedImage.Platform("linux", "arm64")));

    @BeforeEach
    void writeProject() throws IOException {
        session.variable("SKEP_PWD", directory.toString());
        Files.writeString(directory.resolve("compose.yaml"), PROJECT);
        useManager("m1");
    }

    /** Switches to a manager with an empty engine. */
    private void useManager(String id) {
        control.nodes.add(0, Node.newBuilder().setId(id).build());
        NodeImages.Inputs inputs = engine.inputs;
        engine = new FakeImages();
        engine.inputs = inputs;
    }

    private void deploy(String arguments) {
        run("-d --resolve-image never " + arguments);
    }

    private void run(String arguments) {
        CommandRunner.run(
                new StackDeploy(
                        control,
                        List::of,
                        new FakeFeatures(
                                new EngineImageBuilder(control, List.of(engine), List.of(pusher), List.of(builds))),
                        List.of(builds)),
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAnUnlimitedUserGetsProxyCredentials(boolean limited) {
        control.scope = limited ? new StackScope(List.of("shop")) : StackScope.ALL;

        deploy("--build shop");

        assertThat(engine.built).extracting(build -> build.proxyCredentials()).containsExactly(!limited);
    }

    @Test
    void deployWithoutBuildKeepsTheBuiltImage() {
        deploy("--build shop");
        control.stacks
                .deployed
                .getServicesList()
                .forEach(spec -> control.services().create(spec, Requester.getDefaultInstance()));

        deploy("shop");

        assertThat(engine.built).hasSize(1);
        assertThat(deployedImages()).containsExactly(BUILT, BUILT, "postgres");
        assertThat(session.stderr()).doesNotContain("without --build");
    }

    @Test
    void deployWithoutBuildGivesTheBuiltImageToANewService() {
        deploy("--build shop");
        control.services().create(control.stacks.deployed.getServices(0), Requester.getDefaultInstance());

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
    void buildsForThePlatformOfEachService() throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  web: {build: ., platform: linux/arm64}
                  worker: {build: .}
                """);
        deploy("--build shop");

        assertThat(engine.built).extracting(build -> build.platform()).containsExactly("linux/arm64", "");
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
        control.stacks
                .deployed
                .getServicesList()
                .forEach(spec -> control.services().create(spec, Requester.getDefaultInstance()));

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

    /** Makes builds irreproducible, and gives them known inputs. */
    private void given(String project) throws IOException {
        Files.writeString(directory.resolve("compose.yaml"), project);
        engine.inputs = new NodeImages.Inputs(Optional.of("v1"), Optional.empty());
        pusher = this::pushNewImage;
    }

    private ResolvedImage pushNewImage(SwarmImageName name, Consumer<String> output) {
        SwarmImageName stored = name.withDigest("sha256:%064d".formatted(control.registries.images.size()));
        ResolvedImage image = new ResolvedImage(stored.toString(), List.of());
        control.registries.images.put(stored.toString(), image);
        control.registries.images.put(new SwarmImageName(name.repository(), "", stored.digest()).toString(), image);
        return image;
    }

    private List<String> builtImages() {
        return engine.built.stream().map(build -> build.tags().get(0)).toList();
    }

    @Test
    void buildsInDependencyOrderAndEachDefinitionOnce() throws IOException {
        given("""
                services:
                  web: {build: {args: {FROM: "docker.io/library/mybase:latest"}, no_cache: true, pull: true}}
                  job: {build: {args: {FROM: "docker.io/library/mybase:latest"}, no_cache: true, pull: true}}
                  base: {image: mybase, build: {additional_contexts: {tools: "service:tools", docs: ./docs}}}
                  tools: {build: tools}
                """);

        deploy("--build shop");

        assertThat(builtImages())
                .containsExactly(
                        "skep.internal/shop-tools:latest",
                        "skep.internal/shop-base:latest",
                        "skep.internal/shop-web:latest");
        assertThat(engine.built.get(1).contexts())
                .isEqualTo(
                        Map.of("tools", "docker-image://skep.internal/shop-tools:latest", "docs", directory + "/docs"));
        assertThat(engine.built.get(2).tags()).contains("skep.internal/shop-job:latest");
        assertThat(engine.built.get(2).pull()).isFalse();
        assertThat(engine.pulled).isEmpty();
    }

    @Test
    void refusesBuildsThatCannotRun() throws IOException {
        given("services: {a: {image: a, build: {args: {FROM: b}}}, b: {image: b, build: {args: {FROM: a}}}}");
        assertThatThrownBy(() -> deploy("--build shop")).hasMessageEndingWith("a -> b -> a");
        given("services: {a: {build: {additional_contexts: [b=service:b]}}}");
        assertThatThrownBy(() -> deploy("--build shop")).hasMessageContaining("service:b is not an active service");
        given("{services: {a: {build: {secrets: [token]}}}, secrets: {token: {file: missing}}}");
        assertThatThrownBy(() -> deploy("--build shop")).hasMessageContaining("its secret token has no content");

        assertThat(engine.built).isEmpty();
    }

    @Test
    void passesBuildSecretsOnlyToTheBuild() throws IOException {
        given("""
                services:
                  web: {build: {secrets: [{source: token, target: npm}]}}
                  job: {build: {target: job}}
                secrets: {token: {file: token.txt}}
                """);
        Files.writeString(directory.resolve("token.txt"), "hunter2");

        deploy("--build shop");

        assertThat(engine.built.get(0).secrets().get("npm")).asString().isEqualTo("hunter2");
        assertThat(engine.built.get(1).secrets()).isEmpty();
        assertThat(engine.built.get(1).secretFiles()).containsExactly(directory + "/token.txt");
        assertThat(control.stacks.deployed.getSecretsList()).isEmpty();
    }

    @Test
    void anotherManagerBuildsOnlyWhatHasChanged() throws IOException {
        String project = "services: {base: {image: b, build: {args: {V: %s}}}, web: {build: {args: {FROM: b}}}}";
        given(project.formatted(1));
        deploy("--build shop");
        List<String> first = deployedImages();

        useManager("m2");
        deploy("--build shop");
        assertThat(engine.built).isEmpty();
        assertThat(deployedImages()).isEqualTo(first);
        assertThat(engine.localImages).containsKey("b");

        given(project.formatted(2));
        deploy("--build shop");
        assertThat(engine.built).hasSize(2);
        deploy("--build --no-cache shop");
        assertThat(engine.built).hasSize(4);

        control.registries.images.clear();
        deploy("--build shop");
        assertThat(engine.built).as("after the loss of the stored images").hasSize(6);
    }

    @Test
    void buildsAgainIfABaseImageChangesOnTheManager() throws IOException {
        given("services: {web: {build: {args: {FROM: python}}}}");
        engine.localImages.put("python", "january");
        deploy("--build shop");

        useManager("m2");
        engine.localImages.put("python", "march");
        deploy("--build shop");
        assertThat(engine.built).isEmpty();
        assertThat(session.stderr()).contains("this manager's base images may differ");

        engine.localImages.put("python", "april");
        deploy("--build shop");
        assertThat(engine.built).hasSize(1);

        useManager("m3");
        deploy("--build --pull shop");
        deploy("--build --pull shop");
        assertThat(engine.pulled).containsExactly("python", "python");
        assertThat(engine.built).hasSize(1);
    }

    @Test
    void namesABuiltImageByItsSource() throws IOException {
        given("services: {web: {build: .}, job: {image: skep.internal/shop-web}}");
        engine.inputs = new NodeImages.Inputs(Optional.of("v1"), Optional.of("3f2a1bc"));

        deploy("--build shop");

        assertThat(deployedImages()).hasSize(2).allMatch(image -> image.startsWith("skep.internal/shop-web:3f2a1bc@"));
    }

    @Test
    void holdsItsTagsAndRepositoriesWhileItBuilds() {
        pusher = (image, output) -> {
            assertThat(engine.locked).contains("skep.internal/shop-web:latest", "app:latest");
            assertThat(builds.reserved).containsExactly("shop-web");
            return pushNewImage(image, output);
        };

        deploy("--build shop");

        assertThat(control.registries.images).isNotEmpty();
        assertThat(engine.locked).isEmpty();
        assertThat(builds.reserved).isEmpty();
    }

    @Test
    void deployWithoutBuildRefusesImagesOfDifferentBuilds() throws IOException {
        given("services: {web: {build: {target: web}}, job: {build: {target: job}}}");
        deploy("--build shop");
        List<ServiceSpec> first = control.stacks.deployed.getServicesList();
        deploy("--build --no-cache shop");
        List<ServiceSpec> second = control.stacks.deployed.getServicesList();
        StackRevision.Builder revision = StackRevision.newBuilder().setNumber(2);
        for (int i = 0; i < first.size(); i++) {
            revision.addChanges(StackChange.newBuilder()
                    .setNoun("service")
                    .setName(first.get(i).getAnnotations().getName())
                    .setBefore(first.get(i))
                    .setAfter(second.get(i)));
        }
        control.stacks.revisions.addAll(List.of(
                revision.build(), StackRevision.newBuilder().setNumber(1).build()));

        for (List<ServiceSpec> consistent : List.of(first, second)) {
            deployWithoutBuildOver(consistent);
            assertThat(control.stacks.deployed.getServicesList()).isEqualTo(consistent);
        }
        assertThatThrownBy(() -> deployWithoutBuildOver(List.of(first.get(0), second.get(1))))
                .hasMessageContaining("its services have images of different builds");
    }

    private void deployWithoutBuildOver(List<ServiceSpec> current) {
        control.services.clear();
        current.forEach(spec -> control.services().create(spec, Requester.getDefaultInstance()));
        deploy("shop");
    }

    @Test
    void deploysStoredImagesOnFullManagers() throws IOException {
        given("services: {web: {image: skep.internal/app}}");
        builds.full = true;

        deploy("shop");

        assertThat(deployedImages()).containsExactly("skep.internal/app");
    }

    @Test
    void passesExtraHostsInTheFormatOfTheBuilders() throws IOException {
        given("services: {web: {build: {extra_hosts: ['db=10.0.0.1']}}}");

        deploy("--build shop");

        assertThat(engine.built.get(0).extraHosts()).containsExactly("db:10.0.0.1");
    }
}
