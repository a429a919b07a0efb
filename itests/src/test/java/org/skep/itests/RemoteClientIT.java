package org.skep.itests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requirement;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests {@code skep -H}. An operator may not use the daemon's files, so that user's files must come from the client. */
@Requires({Requirement.RUNNING_ENGINE, Requirement.SSH, Requirement.TMUX})
@Tag("alone") // The daemon takes the machine's lock for overlay networks, which other tests need.
class RemoteClientIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private static Path home;

    private static SkepNode node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws IOException {
        node = new SkepNode(
                Distribution.workDirectory("remote").resolve("state"),
                "--runtime",
                "docker",
                "--ui-addr",
                "127.0.0.1:" + FreePort.next());
        node.start();
        node.init();
        // The operator builds images.
        node.skep("swarm update --restrict-operators=false").expectSuccess();
        addUser("olga", "operator", "ed25519", "");
        addUser("ada", "admin", "rsa", "");
        Files.writeString(home.resolve("config"), """
                Host node
                  HostName 127.0.0.1
                  Port %d
                Host *
                  IdentityFile %s/%%r
                  UserKnownHostsFile %2$s/known_hosts
                """.formatted(node.sshPort(), home));
        Files.writeString(home.resolve("known_hosts"), knownHost(node));

        // All other commands start from the cache that the first command records.
        run(home, "", "-H", "olga@node", "whoami").expectSuccess();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(home.resolve("skep")).isDirectoryContaining("glob:**.aot"));
    }

    @AfterAll
    static void stop() {
        node.close();
        ProcessRunner.run(
                List.of("docker", "rmi", "-f", "remoteshop-web", "skep.internal/remoteshop-web", "remotedev-box"));
    }

    private static String knownHost(SkepNode host) throws IOException {
        return "[127.0.0.1]:" + host.sshPort() + " "
                + Files.readString(host.stateDir().resolve("ssh/host_key.pub"));
    }

    private static void addUser(String name, String role, String keyType, String passphrase) {
        Path key = home.resolve(name);
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", keyType, "-N", passphrase, "-f", key.toString()))
                .expectSuccess();
        node.skep("user", "add", name, "--role", role, "--key", key + ".pub").expectSuccess();
    }

    /** Leading arguments of the form {@code NAME=VALUE} are variables. */
    private static List<String> command(Path workingDirectory, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "-C", workingDirectory.toString(), "SSH_AUTH_SOCK="));
        command.addAll(List.of("SKEP_OPTS=", "XDG_CACHE_HOME=" + home, "SKEP_SSH_CONFIG=" + home.resolve("config")));
        Stream.of(arguments).takeWhile(word -> word.matches("[A-Z_]+=.*")).forEach(command::add);
        command.add(Distribution.unpack().skep());
        Stream.of(arguments).dropWhile(word -> word.matches("[A-Z_]+=.*")).forEach(command::add);
        return command;
    }

    private static Result run(Path workingDirectory, String input, String... arguments) {
        return ProcessRunner.run(command(workingDirectory, arguments), input.getBytes(UTF_8), Map.of());
    }

    private Result skep(String... arguments) {
        return run(directory, "", arguments);
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void hasTheOutputAndTheStatusOfTheLocalClient() {
        for (String line : List.of("node ls", "service inspect absent", "service ls --nope", "help | grep stack")) {
            Result local = node.skep(line);

            assertThat(skep("SKEP_HOST=ssh://ada@node", line))
                    .extracting(Result::status, Result::out, Result::err)
                    .containsExactly(local.status(), local.out(), local.err());
        }
    }

    @Test
    void runsABatchWithFilesAndVariables() throws IOException {
        write("conf/app.conf", "from the laptop");
        String batch = "config create ${NAME} ${DIR}/app.conf\nconfig inspect --pretty ${NAME}\nconfig rm ${NAME}\n";
        write("setup.skep", batch);

        assertThat(skep("NAME=one", "-H", "olga@node", "--var", "NAME", "--var=DIR=conf", "-f", "setup.skep")
                        .expectSuccess())
                .contains("from the laptop");
        assertThat(run(directory, batch, "-H", "olga@node", "--var=NAME=two", "--var=DIR=conf")
                        .expectSuccess())
                .contains("from the laptop");
    }

    @Test
    void buildsAndDeploysAProjectOfTheClient() throws IOException {
        write("shop/.env", "SUFFIX=dotenv\n");
        write("shop/page.txt", "page\n");
        write("shop/web/.dockerignore", "ignored\n");
        write("shop/web/ignored", "");
        write("shop/web/sent", "");
        Path dockerfile = write("shared/Dockerfile", "FROM busybox\nCOPY . /context\n");
        write("shop/compose.yaml", "include: [web.yaml]\n");
        write("shop/web.yaml", """
                services:
                  web:
                    build: {context: web, dockerfile: "%s"}
                    command: sh -c 'cat /page; ls /context; echo ${GREETING:?}-${SUFFIX}; sleep 999'
                    stop_signal: KILL
                    configs: [page]
                    network_mode: none
                    deploy: {update_config: {monitor: 100ms}}
                configs:
                  page: {file: page.txt}
                """.formatted(dockerfile));
        String deploy = "stack deploy --build --resolve-image never remoteshop shop";

        assertThat(skep("GREETING=hi", "-H", "olga@node", deploy).expect(1).err())
                .contains(dockerfile + " is neither on the command line", "--allow-path");
        skep("GREETING=hi", "-H", "olga@node", "--allow-path", "shared", deploy).expectSuccess();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                node.skep("service logs --raw remoteshop_web").out())
                        .isEqualTo("page\nsent\nhi-dotenv\n"));
        node.skep("stack rm remoteshop").expectSuccess();
    }

    @Test
    void usesVariablesInArchivesAndReadsPipesOnce() throws IOException {
        write("compose.yaml", "{name: shop, services: {a: {image: 'x:${TAG:-none}-${PIPED:-none}'}}}");
        String archive = "tar cz compose.yaml | \"$@\" stack config -";

        assertThat(inBash("\"$@\" stack config --env-file <(echo PIPED=2)").expectSuccess())
                .contains("x:1-2");
        assertThat(inBash(archive).expect(1).err()).contains("--allow-env TAG");
        assertThat(inBash(archive, "--allow-env", "TAG").expectSuccess()).contains("x:1-none");
    }

    @Test
    void doesNotBuildAnArchivedProjectFromTheWorkingDirectory() throws IOException {
        write("compose.yaml", "{name: shop, services: {a: {build: {dockerfile_inline: FROM busybox}}}}");

        assertThat(inBash("tar c compose.yaml | \"$@\" compose -f - build")
                        .expect(1)
                        .err())
                .contains("has no build context");
    }

    /** The script's arguments are the client's command line. */
    private Result inBash(String script, String... flags) {
        List<String> line = new ArrayList<>(List.of("env", "-C", directory.toString(), "bash", "-c", script, "bash"));
        line.addAll(command(directory, "TAG=1", "-H", "olga@node"));
        line.addAll(List.of(flags));
        return ProcessRunner.run(line);
    }

    @Test
    void skipsALockedKeyWithoutATerminal() throws IOException {
        addUser("lucy", "viewer", "ed25519", "open sesame");
        node.skep("user", "key", "add", "lucy", home.resolve("olga.pub").toString())
                .expectSuccess();
        write("config", "Include " + home.resolve("config") + "\nIdentityFile " + home.resolve("olga"));

        assertThat(skep("-H", "lucy@node", "whoami").expect(1).err()).contains("lucy: it needs a passphrase");
        assertThat(skep("-F", "config", "-H", "lucy@node", "whoami").expectSuccess())
                .isEqualTo("lucy (viewer)\n");
    }

    @Test
    void leavesTheTerminalAsItWas() {
        try (TmuxTerminal terminal = atTerminal("\"$@\"")) {
            terminal.awaitScreen("swarm>");
            terminal.type("exit\r");

            assertThat(terminal.awaitScreen("status 0\nrestored")).doesNotContain("stty");
        }
    }

    @Test
    void aSignalEndsThePromptWithoutAKey() throws IOException {
        // With an option, the launcher records no cache, and so becomes the JVM.
        try (TmuxTerminal terminal =
                atTerminal("sh -c 'echo $$ >" + directory + "/pid; exec \"$@\"' sh \"$@\"", "SKEP_OPTS=-Xss1m")) {
            terminal.awaitScreen("swarm>");
            long pid = Long.parseLong(Files.readString(directory.resolve("pid")).strip());

            ProcessHandle.of(pid).orElseThrow().destroy();

            terminal.awaitScreen("status 143\nrestored");
        }
    }

    @Test
    void printsOnlyTheOutputIntoAPipeAtATerminal() {
        try (TmuxTerminal terminal = atTerminal("\"$@\" whoami | cat")) {
            assertThat(terminal.awaitScreen("restored").strip()).isEqualTo("olga (operator)\nstatus 0\nrestored");
        }
    }

    /** Runs a script whose arguments are the client's command line. Prints the status and the terminal's state. */
    private TmuxTerminal atTerminal(String script, String... variables) {
        String report = "; echo status $?; [ $saved = $(stty -g) ] && echo restored; read _";
        List<String> line = new ArrayList<>(List.of("sh", "-c", "saved=$(stty -g); " + script + report, "sh"));
        line.addAll(command(directory, variables));
        line.addAll(List.of("-H", "olga@node"));
        return new TmuxTerminal(directory, 100, 24, line);
    }

    @Test
    void copiesFilesOfAComposeProject() throws IOException {
        write("Dockerfile", "FROM busybox\n");
        write("compose.yaml", "{name: remotedev, services: {box: {build: ., command: sleep 999, stop_signal: KILL}}}");
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        Files.write(write("data/large", ""), large);

        skep("-H", "olga@node", "compose up -d && compose cp data box:/in && compose cp box:/in back && compose down")
                .expectSuccess();

        assertThat(directory.resolve("back/large")).hasBinaryContent(large);
    }

    @Test
    void writesOutputFilesOnTheClient() throws IOException {
        write("phrase", "a long enough passphrase");
        String backup = "swarm backup --passphrase-file phrase state.backup";

        skep(
                        "-H",
                        "ada@node",
                        backup + " && backup check --passphrase-file phrase state.backup && plugin new volume dirvol")
                .expectSuccess();

        assertThat(directory.resolve("dirvol/pom.xml")).isNotEmptyFile();
        assertThat(skep("-H", "ada@node", backup).expect(1).err()).contains("state.backup already exists");
    }

    @Test
    void skipsHostsThatAreDownOrSilentOrNoManagers() throws IOException {
        try (SkepNode other = SkepNode.started("remote-other");
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            other.skep(
                            "user",
                            "add",
                            "--local",
                            "olga",
                            "--key",
                            home.resolve("olga.pub").toString())
                    .expectSuccess();
            write("known_hosts", knownHost(node) + knownHost(other));
            write(
                    "config",
                    "UserKnownHostsFile " + directory.resolve("known_hosts") + "\nInclude " + home.resolve("config"));
            String failing = "olga@node:" + FreePort.next() + ",olga@node:" + other.sshPort();

            assertThat(skep(
                                    "-F",
                                    "config",
                                    "-H",
                                    "olga@node:" + silent.getLocalPort(),
                                    "-H",
                                    failing,
                                    "-H",
                                    "olga@node",
                                    "whoami")
                            .expectSuccess())
                    .isEqualTo("olga (operator)\n");
            assertThat(skep("-F", "config", "-H", failing, "whoami").expect(1).err())
                    .contains("Connection refused", "the node is not a manager");

            // A locked manager is the last choice, like a manager without a quorum.
            other.init();
            other.skep("swarm update --autolock").expectSuccess();
            other.stop();
            other.start();
            await().atMost(TIMEOUT).until(() -> other.skep("info").out().contains("locked"));
            assertThat(skep("-F", "config", "-H", failing, "-H", "olga@node", "whoami")
                            .expectSuccess())
                    .isEqualTo("olga (operator)\n");
            assertThat(skep("-F", "config", "-H", failing, "whoami").expectSuccess())
                    .isEqualTo("olga (viewer)\n");
        }
    }

    @Test
    void refusesUnknownAndChangedHostKeys() throws IOException {
        Path knownHosts = directory.resolve("known_hosts");
        String settings = "UserKnownHostsFile " + knownHosts + "\nInclude " + home.resolve("config") + "\n";
        write("config", settings);
        assertThat(skep("-F", "config", "-H", "olga@node", "whoami").expect(1).err())
                .contains("is not trusted");

        write("config", "StrictHostKeyChecking accept-new\n" + settings);
        skep("-F", "config", "-H", "olga@node", "whoami").expectSuccess();
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-H", "-f", knownHosts.toString()))
                .expectSuccess();
        ProcessRunner.run(List.of(
                        "ssh", "-F", write("config", settings).toString(), "-oBatchMode=yes", "olga@node", "whoami"))
                .expectSuccess();
        skep("-F", "config", "-H", "olga@node", "whoami").expectSuccess();

        write("config", "StrictHostKeyChecking no\n" + settings);
        write("known_hosts", "[127.0.0.1]:" + node.sshPort() + " " + Files.readString(home.resolve("olga.pub")));
        assertThat(skep("-F", "config", "-H", "olga@node", "whoami").expect(1).err())
                .contains("has changed to SHA256:");
    }

    @Test
    void usesTheAgentAndAProxyCommand() throws IOException {
        addUser("agnes", "viewer", "ecdsa", "");
        Path key = Files.move(home.resolve("agnes"), directory.resolve("moved"));
        write("config", """
                ProxyCommand bash -c 'exec 3<>/dev/tcp/%%h/%%p; cat <&3 & exec cat >&3'
                Include %s
                """.formatted(home.resolve("config")));
        List<String> client = new ArrayList<>(command(directory, "-F", "config", "-H", "agnes@node", "whoami"));
        assertThat(ProcessRunner.run(client).expect(1).err())
                .contains("accepts none of your keys for the user 'agnes'");

        client.remove("SSH_AUTH_SOCK=");
        client.addAll(0, List.of("ssh-agent", "sh", "-c", "ssh-add -q \"$0\" && \"$@\"", key.toString()));

        assertThat(ProcessRunner.run(client).expectSuccess()).isEqualTo("agnes (viewer)\n");
    }

    @Test
    void thePromptAsksForFilesAndForwardsTheDashboard() throws Exception {
        addUser("paul", "operator", "ed25519", "open sesame");
        write("note.txt", "text");
        try (TmuxTerminal terminal = new TmuxTerminal(directory, 200, 24, command(directory, "-H", "paul@node"))) {
            terminal.awaitScreen("Passphrase for .*paul:");
            terminal.type("open sesame\r");
            assertThat(terminal.awaitScreen("You are paul \\(operator\\)", "swarm>"))
                    .doesNotContain("sesame");

            for (String answer : List.of("n", "y")) {
                terminal.type("clear; config create note note.txt && echo stored\r");
                terminal.awaitScreen("requests to read .*note.txt. Allow\\? \\[y/N]\n");
                terminal.type(answer + "\r");
                terminal.awaitScreen(answer.equals("y") ? "\nstored\nswarm>" : "--allow-path.*\nswarm>");
            }

            String[] link = terminal.run("ui", "http://").strip().split("/#|\n");
            assertThat(new DashboardClient(link[0], "none=none")
                            .post("/enter", link[1])
                            .headers()
                            .firstValue("Set-Cookie"))
                    .isPresent();

            node.skep("user rm paul").expectSuccess();
            terminal.awaitScreen("the session of user 'paul' has ended");
        }
    }
}
