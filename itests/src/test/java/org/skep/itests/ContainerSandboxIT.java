package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.CURL;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.PSYCOPG;
import static org.skep.api.testing.Requirement.SANDBOX_IMAGE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.HostEngine;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Tests {@code skep-sandbox start --containers} on hosts whose ports are free, and that reach no registry. The first
 * host has the engine. The second host is the client of a remote engine.
 */
@LongTest
@Requires({SANDBOX_IMAGE, POSTGRESQL, PSYCOPG, CURL, OPENSSL})
class ContainerSandboxIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String ENGINE_OBJECTS = "docker ps -aq; docker volume ls -q; docker network ls -q";
    private static final String CURL_COMMAND = "curl --noproxy '*' -fsSk --retry 5 ";
    private static final String SSH = "ssh -F $TMPDIR/skep-sandbox-*/ssh_config node1 ";
    private static final String START_ONE_NODE =
            "skep-sandbox start --containers --nodes 1 --image skep-test-node; skep-sandbox load web:v1";

    private final Sandbox sandbox;
    private final List<Path> hiddenFromEngine = new ArrayList<>();
    private VirtualHost client = hosts.get(1);
    private String variables = "";
    private String objectsBefore;

    ContainerSandboxIT() throws IOException {
        sandbox = new Sandbox(Distribution.built());
    }

    /** The host has no package mirror, so the base image of the sandbox's own build already has the packages. */
    @BeforeAll
    static void loadImages() {
        List<String> copy = new ArrayList<>(List.of("sh", "-c", "docker save skep-test-node | \"$@\"", "sh"));
        copy.addAll(hosts.get(1).command(List.of("docker", "load")));
        ProcessRunner.run(copy, new byte[0], Map.of(), TIMEOUT).expectSuccess();
        HostEngine engine = hosts.get(1).engine();
        engine.docker("run", "--name", "base", "skep-test-node", "rm", "/etc/apt/sources.list")
                .expectSuccess();
        engine.docker("commit", "base", "debian:13-slim").expectSuccess();
        hosts.get(2).engine().stop();
    }

    @BeforeEach
    void createObjectsOfTheUser() {
        run("docker create -v /data busybox");
        objectsBefore = run(ENGINE_OBJECTS);
    }

    @AfterEach
    void removalLeavesOnlyTheObjectsOfTheUser() {
        try {
            run("skep-sandbox rm");
        } finally {
            hiddenFromEngine.forEach(
                    path -> hosts.get(1).run("umount", path.toString()).expectSuccess());
        }
        assertThat(run(ENGINE_OBJECTS)).isEqualTo(objectsBefore);
        sandbox.assertLeftNothing();
    }

    @Test
    void gettingStartedWorksAsWrittenOnARemoteEngine() throws IOException {
        String engine = "tcp://" + hosts.get(1).address() + ":2375";
        useRemoteEngine("export DOCKER_HOST=" + engine, "--host", engine, "--tls=false");
        run(
                "for image in python postgres; do sh itests/src/test/resources/org/skep/itests/cluster/shop-images $image; done");
        String guide = ManualCommands.between(ManualCommands.GETTING_STARTED, ManualCommands.SECOND_PART, "## Clean up")
                .replace("--containers\n", "--containers\nskep-sandbox load python:3.15-alpine postgres:19\n");

        assertThat(run(guide)).containsSubsequence("privileged", "published at localhost:443", "Honey: 1 ordered");
        String killed =
                run("skep-sandbox ls | awk '$2 == \"Stopped\" { print $1 }'").strip();
        String databaseNodes = "skep service ps --format '{{.Node}}' shop_db";
        assertThat(onManager(databaseNodes).lines()).contains(killed);
        assertThat(onManager(databaseNodes + " --filter desired-state=running").lines())
                .singleElement()
                .isNotEqualTo(killed);
        assertThat(run("ss -Hltun | awk '{ print $5 }'").lines())
                .isNotEmpty()
                .allMatch(address -> address.matches("(\\[::ffff:)?127\\.0\\.0\\.1]?:\\d+"));
        assertThat(run("docker ps --format '{{.Ports}}'")).isBlank();

        run("skep-sandbox restart node1 node2 node3");
        SwarmFixture.awaitValue(
                "the order has survived",
                TIMEOUT,
                () -> Optional.of(run(CURL_COMMAND + "https://shop.localhost/"))
                        .filter(page -> page.contains("Honey: 1 ordered")));
        assertThat(onManager("skep node reboot --force node3")).contains("rebooted 1 node");
    }

    @Test
    void usesTheRemoteEngineOfAContextWithTls() {
        String address = hosts.get(1).address();
        Path keys = hosts.get(1).home().resolve("certificates");
        run("""
                mkdir -p %s; cd $_
                create() { openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key -out $1.pem "${@:2}"; }
                create ca
                create server -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:%s
                create client -CA ca.pem -CAkey ca.key
                docker context create remote --docker host=tcp://%2$s:2376,ca=ca.pem,cert=client.pem,key=client.key
                """.formatted(keys, address));
        useRemoteEngine(
                "docker context use remote >/dev/null 2>&1",
                "--host=tcp://" + address + ":2376",
                "--tlsverify",
                "--tlscacert=" + keys.resolve("ca.pem"),
                "--tlscert=" + keys.resolve("server.pem"),
                "--tlskey=" + keys.resolve("server.key"));

        // The engine's machine has other directories with the first two paths, and no directory with the last path.
        client.run("mount", "-t", "tmpfs", "-o", "ro", "own", "/srv").expectSuccess();
        for (Path directory :
                List.of(sandbox.root(), Path.of("/srv"), sandbox.root().resolve("home"))) {
            assertThat(run("skep-sandbox start --containers --image skep-test-node --share " + directory
                            + " || echo status $?"))
                    .contains("cannot share '" + directory + "'", "cannot see this directory", "status 1");
        }
        startOneNode();

        assertThat(onManager("skep service create --update-monitor 1s --no-resolve-image --name web"
                        + " -p 8080:80 -p 8053:53/udp web:v1"))
                .contains("is published at localhost:8080", "UDP ports require an engine on this machine");
        assertThat(run(CURL_COMMAND + "localhost:8080")).startsWith("web v1");
        assertThat(onManager("echo input | docker run -i --rm web:v1 sh -c 'cat; sleep 1; echo after the input'"))
                .isEqualTo("input\nafter the input\n");
        assertThat(run(CURL_COMMAND + "\"$(" + SSH + "ui 2>/dev/null)\"")).contains("<title>Skep");
    }

    @Test
    void startNamesAMissingKernelFeature() {
        run("""
                docker run -i --name old-kernel skep-test-node install /dev/stdin /usr/local/sbin/nft <<'END'
                #!/bin/sh
                [ "$1" = -c ] || exec /usr/sbin/nft "$@"
                ! grep -q 'fib daddr' || { echo 'Error: Could not process rule: No such file or directory' >&2; exit 1; }
                END
                docker commit old-kernel old-kernel; docker rm old-kernel
                """);

        assertThat(run("skep-sandbox start --containers --nodes 1 --image old-kernel"))
                .contains(
                        "warning: overlay networks are unavailable on this host: the kernel has no module nft_fib_ipv4");
    }

    @Test
    void deploysTheFilesOfTheUser() throws IOException {
        Path project = Files.createDirectory(sandbox.root().resolve("my, \"app\""));
        Files.writeString(project.resolve("compose.yaml"), """
                services:
                  web:
                    image: web:v1
                    ports: ["80:80"]
                    env_file: variables
                    configs: [text]
                    secrets: [text]
                    volumes: [".:/www", "/srv:/srv"]
                configs: {text: {file: variables}}
                secrets: {text: {file: variables}}
                """);
        Files.writeString(project.resolve("variables"), "VERSION=mine\n");
        String enter = "cd '" + project + "'\n";
        run(enter + START_ONE_NODE.replace("--containers", "--containers --share ."));

        assertThat(onManager(enter + "skep stack deploy app"))
                .containsOnlyOnce("--share")
                .contains("--share /srv");
        assertThat(run(CURL_COMMAND + "localhost")).startsWith("web mine");
        assertThat(project.resolve("index.html")).content().startsWith("web mine");
        assertThat(onManager("skep task exec app_web.1 cat /text /run/secrets/text"))
                .isEqualTo("VERSION=mine\n".repeat(2));
        assertThat(onManager("docker service ls")).contains("app_web");
        assertThat(run(CURL_COMMAND + "\"$(" + SSH + "ui 2>/dev/null)\"")).contains("<title>Skep");
        assertThat(run(enter + "echo 'echo from the batch' >batch; skep-sandbox ssh node1 source batch"))
                .contains("from the batch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--containers --nodes 1 --image skep-test-node", "--runtime docker"})
    void portsInHostModeRespondOnLocalhost(String options) {
        run("cd; skep-sandbox start " + options);
        if (options.contains("--containers")) {
            run("skep-sandbox load web:v1");
        }

        onManager(
                "skep service create --update-monitor 1s --no-resolve-image --name web"
                        + " -p mode=host,published=8081,target=80 -p mode=host,host_ip=127.0.0.1,published=8082,target=80 web:v1");

        assertThat(run(CURL_COMMAND + "localhost:8081")).startsWith("web v1");
        assertThat(run(CURL_COMMAND + "localhost:8082")).startsWith("web v1");
    }

    @Test
    void reportsAPortOfTheDaemonAsClosed() {
        startOneNode();

        assertThat(onManager("skep service create -d --no-resolve-image --name web -p 8022:80 web:v1"))
                .contains("not published at localhost:8022: skepd uses");
    }

    @Test
    void backupSucceedsOnlyIfTheUserHasTheFile() throws IOException {
        Path shared = Files.createDirectory(sandbox.root().resolve("shared"));
        // The test runs as root, so only the group can differ from the daemon's.
        run("chgrp 4321 " + shared + "; skep-sandbox start --containers --nodes 1 --image skep-test-node --share "
                + shared);
        String backup = "echo long-enough-passphrase | %s swarm backup --passphrase-file - %s";

        assertThat(run(backup.formatted(SSH, "/var/tmp/backup || echo status $?")))
                .contains("only inside the node", "status 1");
        run(backup.formatted(SSH, shared.resolve("backup")));
        assertThat(Files.getAttribute(shared.resolve("backup"), "unix:gid")).isEqualTo(4321);
        onManager(backup.formatted("skep", sandbox.root().resolve("backup")));
        assertThat(sandbox.root().resolve("backup")).isNotEmptyFile();
    }

    @Test
    void restartReplacesThePortsOfAKilledPublisher() {
        startOneNode();
        onManager("skep service create -d --no-resolve-image --name old -p 8080:80 web:v1");
        run("kill -9 $(pgrep -f 'org.skep.sandbox.PortPublishe[r]')");

        run("skep-sandbox restart node1");

        onManager(
                "skep service rm old; skep service create --update-monitor 1s --no-resolve-image --name new -p 8080:80 web:v1");
        assertThat(run("skep-sandbox ports")).containsPattern("localhost:8080/tcp +new +Open");
        assertThat(run(CURL_COMMAND + "localhost:8080")).startsWith("web v1");
        assertThat(run("skep-sandbox kill node1; skep-sandbox ports || echo status $?"))
                .contains("no node is running", "status 1");
    }

    @Test
    void aPortOpensAgainAfterItsForwarderHasStopped() {
        startOneNode();
        onManager("skep service create -d --no-resolve-image --name web -p 8080:80 web:v1");

        // An engine sends this signal when it stops. Unlike "docker stop", the signal leaves the restart policy active.
        String forwarder = run("docker ps -q --filter name=tcp-8080").strip();
        run("kill $(docker inspect --format {{.State.Pid}} " + forwarder + ")");
        SwarmFixture.eventually("the port is closed", () -> !run("docker ps -q").contains(forwarder));

        assertThat(run(CURL_COMMAND + "--retry 60 --retry-delay 1 --retry-all-errors localhost:8080"))
                .contains("web v1");
    }

    @Test
    void removalWithoutTheEngineChangesNothingAndNamesTheAlternative() {
        run("skep-sandbox start --containers --nodes 1 --image skep-test-node");

        String output = run("""
                sed -i.kept s,^engine=.*,engine=unix:///gone.sock, $TMPDIR/skep-sandbox-*/sandbox
                skep-sandbox rm || echo status $?
                cd $TMPDIR/skep-sandbox-*; mv sandbox.kept sandbox
                skep-sandbox ports
                """);

        assertThat(output).contains("unix:///gone.sock", "delete the directory", "status 1", "STATUS");
    }

    @Test
    void tourRunsOnThreeNodes() {
        assertThat(run("./quickstart --containers"))
                .containsSubsequence(
                        "Hello from hello.",
                        "| stored in a scratch volume",
                        "skep-sandbox kill",
                        "Hello from hello.",
                        "Removed the sandbox");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "skep-sandbox rm",
                "rm -r $TMPDIR/skep-sandbox-*; $(skep-sandbox rm 2>&1 | grep -o 'skep-sandbox rm --id [0-9a-f]*')"
            })
    void removalCleansUpAfterKilledStart(String removal) {
        run("""
                skep-sandbox start --containers --nodes 9 &
                until [ -e $TMPDIR/skep-sandbox-*/node2.conf ]; do kill -0 $!; sleep 0.01; done
                kill -9 $!
                """);
        assertThat(run(ENGINE_OBJECTS)).isNotEqualTo(objectsBefore);

        assertThat(run(removal)).contains("Removed the sandbox");

        assertThat(run(ENGINE_OBJECTS)).isEqualTo(objectsBefore);
    }

    /** The other machine has the same user ID and path, and can have the same home directory. */
    @Test
    void removalOnAnotherMachineLeavesTheSandbox() {
        run("skep-sandbox start --containers --nodes 1 --image skep-test-node");
        String objects = run(ENGINE_OBJECTS);

        String output = run("""
                directory=$(echo $TMPDIR/skep-sandbox-*)
                mv $directory $TMPDIR/moved
                skep-sandbox rm
                mv $TMPDIR/moved $directory
                """);

        assertThat(output).contains("from another machine", "rm --id");
        assertThat(run(ENGINE_OBJECTS)).isEqualTo(objects);
    }

    /** Moves the client to the second host, and hides the client's files and Skep from the engine. */
    private void useRemoteEngine(String selection, String... engineArguments) {
        hosts.get(1).engine().restartWith(engineArguments);
        for (Path path : List.of(
                sandbox.root(),
                Distribution.built().home(),
                Distribution.sources().resolve("examples"))) {
            hosts.get(1).run("mount", "-t", "tmpfs", "hidden", path.toString()).expectSuccess();
            hiddenFromEngine.add(path);
        }
        client = hosts.get(2);
        variables = selection;
        objectsBefore = run(ENGINE_OBJECTS);
    }

    private void startOneNode() {
        run("cd; " + START_ONE_NODE);
    }

    private String onManager(String script) {
        return run("eval \"$(skep-sandbox env --docker)\"\n" + script);
    }

    private String run(String script) {
        // The remote client would write its cache to the home directory, in the background.
        String setup =
                "exec 2>&1; export DOCKER_CONFIG=" + sandbox.root() + " XDG_CACHE_HOME=/dev/null\n" + variables + "\n";
        return client.run(new byte[0], TIMEOUT, sandbox.command(setup + script)).expectSuccess();
    }
}
