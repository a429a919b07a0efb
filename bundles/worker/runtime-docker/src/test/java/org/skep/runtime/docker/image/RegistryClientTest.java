package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.TaskController;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.DockerRuntime;
import org.skep.runtime.docker.LocalEngine;
import org.skep.runtime.docker.StubRegistry;
import org.skep.runtime.docker.TaskBuilder;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Tests digest resolution and logins against a local registry. */
@Requires(RUNNING_ENGINE)
class RegistryClientTest {

    private static EngineClient client;
    private static DockerRuntime runtime;

    @BeforeAll
    static void connect() {
        client = LocalEngine.client();
        runtime = new DockerRuntime(
                client, LocalEngine.ADDRESS, Optional.empty(), Duration.ofSeconds(5), Duration.ofSeconds(3));
    }

    @AfterAll
    static void disconnect() throws InterruptedException {
        runtime.close();
        client.deactivate();
    }

    private static String auth(StubRegistry registry, String user, String password) {
        String json = "{\"username\":\"" + user + "\",\"password\":\"" + password + "\",\"serveraddress\":\""
                + registry.host() + "\"}";
        return Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    private static RegistryCredentials login(StubRegistry registry, String password) {
        return new RegistryCredentials(registry.host(), "anna", password, "");
    }

    @Test
    void resolvesImageToDigest() throws Exception {
        try (StubRegistry registry = new StubRegistry()) {
            ResolvedImage resolved = runtime.resolve(registry.image(), "").orElseThrow();
            assertThat(resolved.reference()).isEqualTo(registry.image() + "@" + registry.digest());
            assertThat(resolved.platforms()).containsExactly(new ResolvedImage.Platform("linux", "amd64"));
        }
    }

    @Test
    void runsResolvedImage() throws Exception {
        try (StubRegistry registry = new StubRegistry()) {
            String pinned = runtime.resolve(registry.image(), "").orElseThrow().reference();
            TaskController task = runtime.controller(
                    TaskBuilder.of(ContainerConfig.of(pinned)).on("pinnode"));
            try {
                task.prepare();
                assertThat(task.status().runtimeId()).isNotEmpty();
            } finally {
                task.remove();
            }
            client.removeImageCmd(pinned).exec();
        }
    }

    @Test
    void reportsMissingImage() throws Exception {
        try (StubRegistry registry = new StubRegistry()) {
            assertThatThrownBy(() -> runtime.resolve(registry.missing(), ""))
                    .isInstanceOf(SkepException.class)
                    .hasMessageNotContaining("\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\r\nHost: b", "../containers/json", "a/../b", "a?b", ""})
    void rejectsInvalidReferenceWithoutRequest(String image) {
        assertThatThrownBy(() -> runtime.resolve(image, ""))
                .isInstanceOf(SkepException.class)
                .hasMessage("invalid image reference");
    }

    @Test
    void timesOutOnUnresponsiveRegistry() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> runtime.resolve("127.0.0.1:" + silent.getLocalPort() + "/silent:1", ""))
                    .isInstanceOf(SkepException.class)
                    .hasMessage("the registry does not answer: no answer in 3000 ms");
        }
    }

    @Test
    void verifiesCredentials() throws Exception {
        try (StubRegistry registry = new StubRegistry("anna:secret")) {
            assertThat(runtime.verify(login(registry, "secret"))).contains(login(registry, "secret"));
            assertThatThrownBy(() -> runtime.verify(login(registry, "mistyped")))
                    .isInstanceOf(SkepException.class)
                    .hasMessage("the registry refuses the login: wrong user name or password");
        }
    }

    @Test
    void resolvesPrivateImageWithTheLoginOfTheHost(@TempDir Path home) throws Exception {
        String realHome = System.setProperty("user.home", home.toString());
        EngineClient loggedIn = LocalEngine.client();
        try (StubRegistry registry = new StubRegistry("anna:secret")) {
            String login = Base64.getEncoder().encodeToString("anna:secret".getBytes(StandardCharsets.UTF_8));
            Files.writeString(
                    Files.createDirectory(home.resolve(".docker")).resolve("config.json"),
                    "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}".formatted(registry.host(), login));

            ResolvedImage resolved =
                    new RegistryClient(new EngineGateway(loggedIn, LocalEngine.ADDRESS)).resolve(registry.image(), "");

            assertThat(resolved.reference()).endsWith(registry.digest());
        } finally {
            System.setProperty("user.home", realHome);
            loggedIn.deactivate();
        }
    }

    @Test
    void pullsPrivateImageWithCredentials() throws Exception {
        try (StubRegistry registry = new StubRegistry("anna:secret")) {
            String auth = auth(registry, "anna", "secret");
            assertThat(runtime.resolve(registry.image(), auth).orElseThrow().reference())
                    .endsWith(registry.digest());
            assertThatThrownBy(() -> runtime.resolve(registry.image(), "")).isInstanceOf(SkepException.class);
            assertThatThrownBy(
                            () -> new ImagePuller(new EngineGateway(client, LocalEngine.ADDRESS), Duration.ofSeconds(5))
                                    .pull(registry.image(), auth(registry, "anna", "wrong")))
                    .isInstanceOf(SkepException.class)
                    .hasMessageNotContaining("wrong");

            TaskController task = runtime.controller(
                    TaskBuilder.of(ContainerConfig.of(registry.image()).registryAuth(auth))
                            .on("loginnode"));
            try {
                task.prepare();
                assertThat(task.status().runtimeId()).isNotEmpty();
            } finally {
                task.remove();
            }
            client.removeImageCmd(registry.image()).exec();
        }
    }

    /** docker-py sends these keys if a credential helper has the login. */
    @Test
    void pullsWithALoginWhoseKeysHaveCapitals() throws Exception {
        try (StubRegistry registry = new StubRegistry("anna:secret")) {
            String json = "{\"Username\":\"anna\",\"Password\":\"secret\",\"ServerAddress\":\"%s\"}"
                    .formatted(registry.host());

            assertPulls(
                    client,
                    registry.image(),
                    Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"my--team", "my__team"})
    void acceptsEachNameThatTheEngineAccepts(String team) throws Exception {
        try (StubRegistry registry = new StubRegistry()) {
            assertPulls(client, registry.host() + "/" + team + "/one:1", "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"auths\": {\"other.example\": {\"auth\": \"\"}}}"})
    void usesALoginOfTheHostFromAfterTheStart(String earlier, @TempDir Path home) throws Exception {
        String realHome = System.setProperty("user.home", home.toString());
        Path file = Files.createDirectory(home.resolve(".docker")).resolve("config.json");
        Files.writeString(file, earlier);
        EngineClient started = LocalEngine.client();
        try (StubRegistry open = new StubRegistry();
                StubRegistry registry = new StubRegistry("anna:secret")) {
            assertPulls(started, open.image(), "");

            String login = Base64.getEncoder().encodeToString("anna:secret".getBytes(StandardCharsets.UTF_8));
            Files.writeString(
                    file, "{\"auths\": {\"https://%s/v1/\": {\"auth\": \"%s\"}}}".formatted(registry.host(), login));

            assertPulls(started, registry.image(), "");
        } finally {
            System.setProperty("user.home", realHome);
            started.deactivate();
        }
    }

    private static void assertPulls(EngineClient client, String image, String auth) throws InterruptedException {
        EngineGateway engine = new EngineGateway(client, LocalEngine.ADDRESS);
        assertThat(new RegistryClient(engine).resolve(image, auth).reference()).startsWith(image + "@sha256:");
        new ImagePuller(engine, Duration.ofSeconds(30)).pull(image, auth);
        assertThat(engine.raw().inspect("images", image).path("RepoTags").toString())
                .contains(image);
        client.removeImageCmd(image).exec();
    }
}
