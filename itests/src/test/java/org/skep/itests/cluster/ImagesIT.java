package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.BUILDX;
import static org.skep.api.testing.Requirement.REGISTRY;
import static org.skep.api.testing.Requirement.SKOPEO;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Tests the images that the swarm builds and stores. The engines of the three managers use the containerd image store,
 * and the worker's engine uses the classic store.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Requires({BUILDX, REGISTRY, SKOPEO})
@LongTest
class ImagesIT {
    private static final String COMPOSE_FILE = """
            services:
              web:
                build: .
                command: sleep 9999
                stop_grace_period: 1s
                deploy: {placement: {constraints: [node.role==worker]}}
            """;

    /** Has the structure of the file that {@code docker init} writes for Python. No step is reproducible. */
    private static final String INIT_DOCKERFILE = """
            ARG BASE_VERSION=v1
            FROM web:${BASE_VERSION} as base
            WORKDIR /app
            ARG UID=10001
            RUN echo "appuser:x:${UID}:${UID}::/nonexistent:/sbin/nologin" >>/etc/passwd
            RUN --mount=type=cache,target=/root/.cache \\
                --mount=type=bind,source=requirements.txt,target=requirements.txt \\
                --mount=type=secret,id=token,required \\
                cat requirements.txt /run/secrets/token /proc/sys/kernel/random/uuid | md5sum >/id; cp /bin/busybox /root/.cache
            USER appuser
            COPY . .
            CMD exec sleep 9999
            """;

    private static final String INIT_COMPOSE_FILE = """
            services:
              job:
                build:
                  dockerfile_inline: FROM app
                  additional_contexts: {app: "service:server"}
                deploy: {replicas: 0}
              server:
                build: {context: ., secrets: [token]}
                stop_grace_period: 1s
                deploy: {mode: global, update_config: {parallelism: 0, monitor: 1s}}
            secrets:
              token: {file: token.txt}
            """;

    /** The password is {@code first;&pass}. */
    private static final String HTPASSWD = "alice:$2y$05$jvbjyBGedgVjLeWzL9ePV.JuvKLPzMDrQZJEbGnvza94xMM2h3H0q";

    private static final String CURL = "curl -s --noproxy '*' ";
    private static final String PEER_ADDRESS = "127.0.0.1:5000";
    private static final Pattern COMPARED_PARTS =
            Pattern.compile("HTTP/1\\.1 \\d+|Docker-Content-Digest: \\S+|\"code\":\"\\w+\"");

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(4).withEngines().withContainerdStore(3);

    private static SwarmFixture swarm;

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(4);

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        hosts.get(3).skepd().options("--runtime", "docker", "--label", "skep.build-cache=1k");
        swarm = SwarmFixture.of(hosts.all().subList(0, 3), List.of(hosts.get(4)));
    }

    private String shell(String script) {
        return manager.run("sh", "-ec", script).expectSuccess().strip();
    }

    /** Sends the output of a script to a command over SSH. */
    private Result pipe(String script, String command) {
        return pipe(manager, script, command);
    }

    private static Result pipe(VirtualHost manager, String script, String command) {
        List<String> line = new ArrayList<>(List.of("sh", "-c", script + " | \"$@\"", "-"));
        line.addAll(manager.skepd().shell().sshCommand(command));
        return manager.run(line.toArray(String[]::new));
    }

    private Result buildAndDeploy(String version, String lastStep) throws IOException {
        Path project = Files.createDirectories(manager.home().resolve("project"));
        Files.writeString(project.resolve("compose.yaml"), COMPOSE_FILE);
        Files.writeString(project.resolve("Dockerfile"), "FROM busybox\nCOPY version /\n" + lastStep);
        Files.writeString(project.resolve("version"), version);
        return pipe("tar -C " + project + " -c .", "stack deploy -d --build shop -");
    }

    private void awaitOnWorker(String service, String command, String output) {
        String script = "docker exec $(docker ps -q -f label=com.docker.swarm.service.name=" + service + ") " + command;
        eventually(
                service + " prints " + output,
                () -> worker.run("sh", "-c", script).expectSuccess().strip().equals(output));
    }

    private static String deployedImage() {
        return swarm.skep("service inspect --format {{.Spec.TaskTemplate.ContainerSpec.Image}} shop_web")
                .strip();
    }

    @Test
    @Order(1)
    void buildsAProjectFromAnArchiveAndRunsItOnAnotherNode() throws IOException {
        buildAndDeploy("one", "").expectSuccess();
        awaitOnWorker("shop_web", "cat /version", "one");
        String image = deployedImage();
        Set<String> tasks = swarm.awaitRunning("shop_web", 1);
        assertThat(image).matches("skep\\.internal/shop-web:(\\p{XDigit}{12})@sha256:\\1.*");

        buildAndDeploy("one", "").expectSuccess();
        Result failedBuild = buildAndDeploy("two", "COPY missing /");
        swarm.skep("plugin set images quota=1k");
        Result fullQuota = buildAndDeploy("two", "");
        swarm.skep("plugin set images quota=20g");

        assertThat(failedBuild.expect(1).err()).contains("cannot build skep.internal/shop-web");
        assertThat(fullQuota.expect(1).err()).contains("would exceed their quota");
        assertThat(deployedImage()).isEqualTo(image);
        assertThat(swarm.runningTasks("shop_web")).isEqualTo(tasks);

        buildAndDeploy("two", "").expectSuccess();
        awaitOnWorker("shop_web", "cat /version", "two");
        eventually(
                "the release has ended",
                () -> manager.skep("image rm " + image).expect(1).err().contains("an earlier revision"));
    }

    /** Writes the project with its own Git files and secret, as a new clone would have them. */
    private static Result deployClone(VirtualHost via, String commit, String options) throws IOException {
        Path project = via.home().resolve("clone");
        Files.createDirectories(project.resolve(".git"));
        Files.writeString(project.resolve(".git/HEAD"), commit.repeat(40));
        Files.writeString(project.resolve(".dockerignore"), "**/.git\n**/compose.y*ml\n**/Dockerfile*\n");
        Files.writeString(project.resolve("compose.yaml"), INIT_COMPOSE_FILE);
        Files.writeString(project.resolve("Dockerfile"), INIT_DOCKERFILE);
        Files.writeString(project.resolve("requirements.txt"), commit);
        Files.writeString(project.resolve("token.txt"), "token of " + via.name());
        return pipe(via, "tar -C " + project + " -c .", "stack deploy " + options + " init -");
    }

    @Test
    @Order(2)
    void deploysADockerInitProjectAndReplacesNoTaskFromAnotherManager() throws IOException {
        deployClone(manager, "a", "-d --build").expectSuccess();
        Set<String> tasks = swarm.awaitRunning("init_server", 4);
        awaitOnWorker("init_server", "sh -c 'echo $(whoami) $(ls)'", "appuser requirements.txt");

        Result second = deployClone(hosts.get(2), "a", "-d --build");

        assertThat(second.expectSuccess()).contains("Stack init has not changed");
        assertThat(deployClone(hosts.get(3), "a", "-d").expectSuccess()).contains("Stack init has not changed");
        assertThat(swarm.runningTasks("init_server")).isEqualTo(tasks);
        for (String list : List.of("service ls", "service ps init_server", "image ls")) {
            assertThat(swarm.skep(list)).as(list).contains("skep.internal/init-server:aaaaaaa ");
        }
        assertThat(swarm.skep("image ls --format {{.Image}}={{.Source}}")).contains("/init-server:latest=aaaaaaa");

        deployClone(hosts.get(3), "b", "-d --build").expectSuccess();
        // "docker system df" fails while the engine extracts an image.
        swarm.skep("service wait --for updated init_server");
        assertThat(manager.engine().docker("system", "df", "-v").expectSuccess())
                .contains("exec.cachemount");
        assertThat(hosts.get(3).engine().docker("system", "df", "-v").expectSuccess())
                .as("the build cache of the manager with the small limit")
                .doesNotContain("exec.cachemount");
        assertThat(swarm.skep("service history init_server")).contains("init-server:aaaaaaa -> bbbbbbb");
        swarm.skep("service rollback -d init_server");
        assertThat(deployClone(manager, "b", "-d").expect(1).err()).contains("images of different builds");
        swarm.skep("stack rollback -d init");
        deployClone(manager, "b", "-d").expectSuccess();
        swarm.skep("stack rm init");
    }

    @Test
    @Order(3)
    void bothBuildersPullPrivateBaseImagesWithTheLoginOfTheSwarm() throws IOException {
        Path project = Files.createDirectories(manager.home().resolve("private"));
        Files.writeString(project.resolve("users"), HTPASSWD);
        Files.writeString(project.resolve("registry.yml"), """
                {version: 0.1, storage: {filesystem: {rootdirectory: %1$s-data}}, http: {addr: "127.0.0.1:5001"},
                 auth: {htpasswd: {realm: test, path: %1$s/users}}}
                """.formatted(project));
        // Only the classic builder supports the network "bridge".
        Files.writeString(project.resolve("compose.yaml"), """
                services:
                  buildkit: {build: {dockerfile_inline: "FROM 127.0.0.1:5001/base:v1"}}
                  classic: {build: {dockerfile_inline: "FROM 127.0.0.1:5001/base:v2", network: bridge}}
                """);
        shell("docker-registry serve %1$s/registry.yml >%1$s.log 2>&1 &".formatted(project));
        eventually(
                "the registry listens", () -> shell(CURL + "127.0.0.1:5001/v2/").contains("UNAUTHORIZED"));
        shell("""
                export DOCKER_CONFIG=%s-config
                echo 'first;&pass' | docker login -u alice --password-stdin 127.0.0.1:5001
                for v in v1 v2; do
                    docker tag web:$v 127.0.0.1:5001/base:$v; docker push 127.0.0.1:5001/base:$v; docker rmi 127.0.0.1:5001/base:$v
                done
                """.formatted(project));
        String build = "compose build --file " + project + "/compose.yaml";
        assertThat(manager.skep(build).expect(1).err()).contains("cannot build private-buildkit");

        pipe("echo 'first;&pass'", "login -u alice --password-stdin 127.0.0.1:5001")
                .expectSuccess();

        Result built = manager.skep(build);
        built.expectSuccess();
        assertThat(built.err()).contains("exporting to image", "Successfully built");
    }

    @Test
    @Order(4)
    void respondsToOtherClientsLikeDockerRegistry() throws IOException {
        Path home = manager.home();
        Files.writeString(
                home.resolve("registry.yml"),
                "{version: 0.1, storage: {filesystem: {rootdirectory: %s/registry}}, http: {addr: \"%s\"}}"
                        .formatted(home, PEER_ADDRESS));
        shell("docker-registry serve %1$s/registry.yml >%1$s/registry.log 2>&1 &".formatted(home));
        shell("docker tag web:v1 skep.internal/web:1; docker -H unix://%s/docker.sock push skep.internal/web:1"
                .formatted(manager.state()));
        String[] login = swarm.skep("image credentials").strip().split(" ");
        eventually(
                "docker-registry listens",
                () -> shell(CURL + PEER_ADDRESS + "/v2/").equals("{}"));

        String copy = "skopeo --insecure-policy copy -q ";
        shell(copy
                + "--src-tls-verify=false --src-creds %s docker://%s/web:1 oci:%s/oci:1"
                        .formatted(login[1], login[0], home));
        for (String address : List.of(login[0], PEER_ADDRESS)) {
            shell(copy
                    + "--dest-tls-verify=false --dest-creds %s oci:%s/oci:1 docker://%s/copy:1"
                            .formatted(login[1], home, address));
        }

        String layer = "sha256:" + shell("ls -S " + home + "/oci/blobs/sha256 | head -n 1");
        for (String request : List.of(
                "",
                "copy/manifests/1",
                "copy/manifests/2",
                "copy/blobs/" + layer + " -I",
                "copy/blobs/" + layer + " -r 0-9",
                "copy/blobs/sha256:" + "0".repeat(64),
                "copy/tags/list",
                "none/tags/list",
                "copy/manifests/2 -X PUT -d junk -H 'Content-Type: application/vnd.oci.image.manifest.v1+json'",
                "other/blobs/uploads/ -X POST",
                "other/blobs/uploads/'?from=copy&mount=" + layer + "' -X POST")) {
            assertThat(respond(login[0], login[1], request))
                    .as(request)
                    .isNotEmpty()
                    .isEqualTo(respond(PEER_ADDRESS, login[1], request));
        }
        assertThat(respond(login[0], "skep:wrong", "")).containsExactly("HTTP/1.1 401", "\"code\":\"UNAUTHORIZED\"");
    }

    /** Returns the status, the digest and the error code of a response. */
    private List<String> respond(String address, String credentials, String request) {
        String response = shell(CURL
                + "-i -u %s -H 'Accept: application/vnd.oci.image.manifest.v1+json' %s/v2/%s"
                        .formatted(credentials, address, request));
        return COMPARED_PARTS
                .matcher(response)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    @Order(5)
    void imagesSurviveTheLossOfTheManagerThatStoredThem() {
        shell(
                "printf 'FROM web:v2\\nRUN echo new >/layer\\n' | DOCKER_BUILDKIT=0 docker build -q --network none -t loaded -");
        pipe("docker save loaded", "image load -").expectSuccess();
        manager.powerOff();
        eventually("another manager leads", () -> swarm.leader() != manager);

        swarm.skep("service create -d --name loaded --constraint node.role==worker skep.internal/loaded");
        swarm.skep("stack rollback -d shop");

        awaitOnWorker("loaded", "cat /layer", "new");
        awaitOnWorker("shop_web", "cat /version", "one");
    }

    /** Runs last, because it changes the managers. */
    @Test
    @Order(100)
    void managerWithTheLastCopyOfAnImageStaysUntilAnotherManagerHasTheImage() {
        VirtualHost holder = hosts.get(2);
        VirtualHost other = hosts.get(3);
        holder.skep("node demote " + manager.name()).expectSuccess();
        eventually(
                "two managers are left",
                () -> SwarmFixture.managerStatus(holder, manager).isEmpty());
        String archive = holder.home().resolve("web.tar").toString();
        holder.engine().docker("save", "-o", archive, "web:v1").expectSuccess();
        holder.skep("image load -t last-copy " + archive).expectSuccess();
        awaitCopies(holder, "2/2");
        // The reserve keeps the other manager from fetching its deleted layers again.
        holder.skep("plugin set images reserve=1000000g").expectSuccess();
        SwarmFixture.awaitSameState(List.of(holder, other));
        other.run("sh", "-ec", "rm " + other.state() + "/images/*").expectSuccess();

        for (String command : List.of("node demote self", "node update --role worker self", "swarm leave --force")) {
            assertThat(holder.skep(command).expect(1).err())
                    .as(command)
                    .contains("no other reachable manager has", "image skep.internal/");
        }

        List.of(holder, other)
                .forEach(host -> host.skep("bundle stop org.skep.plugin.host").expectSuccess());
        assertThat(holder.skep("node demote self").expect(1).err()).contains("bundle start org.skep.plugin.host");
        List.of(holder, other)
                .forEach(host -> host.skep("bundle start org.skep.plugin.host").expectSuccess());

        holder.skep("plugin set images reserve=2g").expectSuccess();
        eventually("the demotion is accepted", () -> {
            other.skep("node demote " + holder.name()).expectSuccess();
            return true;
        });
        awaitCopies(other, "1/1");
    }

    private static void awaitCopies(VirtualHost via, String copies) {
        eventually("each image has " + copies + " copies", () -> {
            assertThat(via.skep("image ls").expectSuccess().lines().skip(1))
                    .isNotEmpty()
                    .allMatch(line -> line.contains(" " + copies + " "));
            return true;
        });
    }
}
