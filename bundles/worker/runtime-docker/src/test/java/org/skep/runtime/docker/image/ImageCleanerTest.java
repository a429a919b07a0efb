package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Tests against a stub engine, on whose disk each removed image frees 3 %. */
class ImageCleanerTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private final List<String> removed = new CopyOnWriteArrayList<>();
    private final Map<String, String> tags = new ConcurrentHashMap<>();
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private volatile String pulledDigit = "1";
    private volatile String containers = "[]";
    private volatile String info = "{}";
    private int usedPercent = 99;
    private HttpServer server;
    private EngineClient client;
    private PulledImages pulled;
    private ImageCleaner cleaner;

    @BeforeEach
    void startEngine() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/_ping", exchange -> {
            exchange.getResponseHeaders().add("Api-Version", "1.45");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            int status = statuses.getOrDefault(path.replaceFirst(".*sha256:(.).*", "$1"), 200);
            String response = status == 200 ? respond(exchange.getRequestMethod(), path) : "{}";
            byte[] body = response.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        EngineAddress address =
                EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
        client = new EngineClient(address);
        pulled = new PulledImages(directory);
        cleaner = new ImageCleaner(
                new EngineGateway(client, address),
                pulled,
                new ImageDirectory(Optional.empty(), directory.resolve("config.toml")),
                () -> NOW,
                root -> usedPercent - 3 * removed.size());
    }

    @AfterEach
    void stopEngine() {
        client.deactivate();
        server.stop(0);
    }

    private String respond(String method, String path) {
        if (path.endsWith("/build/prune")) {
            removed.add("cache");
            return "{}";
        }
        if (path.endsWith("/images/create")) {
            pulledDigit = String.valueOf(Integer.parseInt(pulledDigit) + 1);
            return "{\"status\":\"Status: Downloaded newer image for app:latest\"}";
        }
        if (path.endsWith("/images/app:latest/json")) {
            return "{\"Id\":\"" + id(pulledDigit) + "\"}";
        }
        if (!path.contains("/images/")) {
            return path.endsWith("/containers/json") ? containers : info;
        }
        String digit =
                path.substring(path.indexOf("sha256:") + "sha256:".length()).substring(0, 1);
        if (method.equals("DELETE")) {
            removed.add(digit);
            return "[]";
        }
        return "{\"RepoTags\":[\"" + tags.getOrDefault(digit, "app:" + digit) + "\"]}";
    }

    private static String id(String digit) {
        return "sha256:" + digit.repeat(64);
    }

    private void pull(String digit, int minutesAgo) throws IOException {
        pulled.add(id(digit), "app:" + digit);
        pulled.markUsed(id(digit), NOW.minus(Duration.ofMinutes(minutesAgo)));
    }

    private void runOnly(String digit) {
        containers = "[{\"ImageID\":\"%s\",\"Labels\":{\"com.docker.swarm.service.id\":\"s1\"}}]".formatted(id(digit));
    }

    @Test
    void removesLeastRecentlyUsedImagesFromTheHighToTheLowMark() throws Exception {
        pull("1", 10);
        pull("2", 30);
        pull("3", 20);
        usedPercent = 84;
        cleaner.clean();
        assertThat(removed).isEmpty();

        usedPercent = 85;
        cleaner.clean();

        assertThat(removed).containsExactly("2", "3");
        assertThat(pulled.list()).extracting(PulledImages.Entry::id).containsExactly(id("1"));
    }

    @Test
    void removesTheBuildCacheFirstOnANodeThatHasBuiltImages() throws Exception {
        pulled.writeBuildCache(List.of("abc"));
        pull("1", 30);
        pull("2", 10);
        usedPercent = 84;
        cleaner.clean();
        assertThat(removed).isEmpty();

        usedPercent = 85;
        cleaner.clean();
        assertThat(removed).containsExactly("cache", "1");
    }

    @Test
    void measuresTheDiskOfContainerdWithTheContainerdImageStore() throws Exception {
        info = """
                {"DockerRootDir": "/data", "DriverStatus": [["driver-type", "io.containerd.snapshotter.v1"]],
                 "Containerd": {"Address": "/run/containerd/containerd.sock"}}
                """;
        pull("1", 60);

        cleanWithFullDisk("/data");
        assertThat(removed).isEmpty();

        cleanWithFullDisk("/var/lib/containerd");
        assertThat(removed).containsExactly("1");
    }

    private void cleanWithFullDisk(String full) throws Exception {
        ToIntFunction<String> usage = root -> root.equals(full) ? 99 : 10;
        new ImageCleaner(cleaner.engine(), pulled, cleaner.imageDirectory(), () -> NOW, usage).clean();
    }

    @Test
    void keepsTheCurrentAndThePreviousImageOfAService() throws Exception {
        usedPercent = 50;
        pull("1", 60);
        for (String digit : List.of("1", "2", "3")) {
            runOnly(digit);
            cleaner.clean();
        }
        for (String digit : List.of("1", "2", "3")) {
            pull(digit, 60);
        }
        usedPercent = 99;

        cleaner.clean();

        assertThat(removed).containsExactly("1");
    }

    @Test
    void imageOfAPreStartStepDoesNotDisplaceThePreviousImage() throws Exception {
        usedPercent = 50;
        pull("1", 60);
        containers = """
                [{"ImageID": "%s", "Labels":
                  {"com.docker.swarm.service.id": "s1", "com.docker.swarm.task.name": "web.pre-start-1.t1"}},
                 {"ImageID": "%s", "Labels": {"com.docker.swarm.service.id": "s1"}}]
                """.formatted(id("2"), id("1"));
        cleaner.clean();
        runOnly("3");
        for (String digit : List.of("1", "2", "3")) {
            pull(digit, 60);
        }
        usedPercent = 99;

        cleaner.clean();

        assertThat(removed).containsExactly("2");
    }

    @Test
    void keepsNewImagesAndImagesThatAUserTagged() throws Exception {
        pull("1", 1);
        pull("2", 60);
        pull("3", 60);
        tags.put("2", "mine:latest");

        cleaner.clean();

        assertThat(removed).containsExactly("3");
    }

    @Test
    void keepsAnImageThatAUserRemovedAndAddedAgain() throws Exception {
        pull("1", 60);
        usedPercent = 50;
        statuses.put("1", 404);
        cleaner.clean();
        statuses.clear();
        usedPercent = 99;

        cleaner.clean();

        assertThat(removed).isEmpty();
    }

    @Test
    void continuesAfterAnEngineError() throws Exception {
        pull("1", 60);
        pull("2", 30);
        statuses.put("1", 500);

        cleaner.clean();

        assertThat(removed).containsExactly("2");
        assertThat(pulled.list()).extracting(PulledImages.Entry::id).containsExactly(id("1"));
    }

    /** Each pull moves {@code app:latest} to the next image, so image 3 has the tag and image 2 has no tag. */
    private void pullLatestTwice() throws Exception {
        EngineGateway engine = cleaner.engine();
        ImagePuller puller = new ImagePuller(
                engine, Duration.ofMinutes(1), new SwarmImageTransfer(engine, Optional::empty), Optional.of(pulled));
        for (String digit : List.of("2", "3")) {
            puller.pull("app:latest", "");
            pulled.markUsed(id(digit), NOW.minus(Duration.ofHours(1)));
        }
        tags.put("2", "app@" + id("2"));
        tags.put("3", "app:latest");
    }

    @Test
    void keepsAUsersTagThatAPullMoved() throws Exception {
        pullLatestTwice();

        cleaner.clean();

        assertThat(removed).containsExactly("2");
    }

    @Test
    void removesItsOwnTagThatAPullMoved() throws Exception {
        pulled.add(id("1"), "app:latest");
        pullLatestTwice();

        cleaner.clean();

        assertThat(removed).containsExactlyInAnyOrder("2", "3");
    }

    @Test
    void labelDisablesTheCleanup() {
        assertThat(PulledImages.of(config(Map.of()))).isPresent();
        assertThat(PulledImages.of(config(Map.of("skep.image-cleanup", "false"))))
                .isEmpty();
    }

    private NodeConfig config(Map<String, String> labels) {
        return new NodeConfig(
                "0.2.0",
                directory,
                "host1",
                server.getAddress(),
                NodeConfig.RuntimeChoice.DOCKER,
                Optional.empty(),
                labels,
                NodeConfig.LogLevel.INFO);
    }
}
