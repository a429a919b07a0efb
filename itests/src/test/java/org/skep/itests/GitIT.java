package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.REGISTRY;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;
import static org.skep.api.testing.Requirement.SSH;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.git.testing.GitHttpsServer;
import org.skep.git.testing.GitRepository;
import org.skep.git.testing.GitSshServer;

/** Deploys stacks from a real Git server into a single-node swarm. */
@Requires({RUNNING_ENGINE, GIT, SSH, OPENSSL})
class GitIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String WEBHOOK_KEY = "webhook-key";
    private static final String COMPOSE = """
            services:
              web:
                %s
                command: sleep 1000
                network_mode: host
                stop_signal: KILL
                environment: {DAEMON_PATH: "${PATH:-unset}"}
                deploy: {update_config: {monitor: 100ms}}
            """;

    private static SkepNode node;
    private static int dashboardPort;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        dashboardPort = FreePort.next();
        node = new SkepNode(
                Distribution.workDirectory("git").resolve("state"),
                "--runtime",
                "docker",
                "--ui-addr",
                "127.0.0.1:" + dashboardPort);
        node.start();
        node.init();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    private static String skep(String command) {
        return node.skep(command).expectSuccess().strip();
    }

    /** Returns fields of the stack's row in {@code stack ls}. */
    private static String listed(String stack, String template) {
        return skep("stack ls --no-trunc --format '{{.Name}} " + template + "'")
                .lines()
                .filter(row -> row.startsWith(stack + " "))
                .map(row -> row.substring(stack.length() + 1))
                .collect(Collectors.joining());
    }

    private static void awaitListed(String stack, String template, String expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(listed(stack, template)).contains(expected));
    }

    private static int webhook(String key) throws Exception {
        return webhook(key, "{}");
    }

    private static int webhook(String key, String body) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + dashboardPort + "/hooks/git/shop"))
                .header(
                        "X-Hub-Signature-256",
                        "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(StandardCharsets.UTF_8))))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String push(GitRepository repository, String file, String text) throws Exception {
        String commit = repository.commit(file, text);
        assertThat(webhook(WEBHOOK_KEY)).isEqualTo(202);
        return commit;
    }

    private static String tasks() {
        return skep("stack ps -q --filter desired-state=running shop");
    }

    @Test
    void buildsAndDeploysEachPushOverSsh() throws Exception {
        GitRepository repository = new GitRepository(directory.resolve("shop"));
        repository.commit("app/compose.yaml", COMPOSE.formatted("build: web"));
        String first = repository.commit("app/web/Dockerfile", "FROM busybox\nENV RELEASE=1\n");
        try (GitSshServer server = new GitSshServer(repository, "127.0.0.1", directory)) {
            skep("secret create deploy-key " + server.clientKey());
            node.skepWithInput(WEBHOOK_KEY + "\n", "secret", "create", "hook", "-")
                    .expectSuccess();
            String deploy = "stack deploy --git '" + server.url() + "#main:app' --git-secret deploy-key"
                    + " --git-webhook-secret hook --git-interval 1h --rollback-on-failure shop";

            assertThat(node.skep(deploy).expect(1).err()).contains(server.hostKey(), "--git-host-key");
            assertThat(node.skep(deploy + " --dry-run").expect(2).err()).contains("cannot be combined with --dry-run");
            assertThat(node.skep(deploy + " -").expect(2).err()).contains("cannot be combined with a directory");
            assertThat(node.skep("stack deploy --git-interval 1m shop")
                            .expect(2)
                            .err())
                    .contains("requires --git");
            assertThat(listed("shop", "{{.Sync}}")).isEmpty();
            assertThat(node.skep(deploy + " --git-host-key " + server.hostKey())
                            .expect(0)
                            .out())
                    .contains("Creating service shop_web", "Stack shop runs commit " + first.substring(0, 7));
            assertThat(skep("stack logs --deploy shop")).contains("Building web", "busybox");
            assertThat(skep("stack history shop")).contains(first.substring(0, 7));
            assertThat(skep("task exec shop_web.1 env")).contains("RELEASE=1", "DAEMON_PATH=unset");
            String tasks = tasks();

            assertThat(webhook("another-key")).isEqualTo(403);
            assertThat(webhook(WEBHOOK_KEY, " ".repeat((25 << 20) + 1))).isEqualTo(413);
            String unrelated = push(repository, "app/README.md", "A shop");
            awaitListed("shop", "{{.Sync}} {{.Commit}}", "synced " + unrelated);
            String broken = push(repository, "app/web/Dockerfile", "FROM busybox\nCOPY missing /\n");
            awaitListed("shop", "{{.Sync}} {{.Commit}} {{.NewestCommit}}", "failed " + unrelated + " " + broken);
            assertThat(listed("shop", "{{.Error}}")).contains("missing");
            await().atMost(TIMEOUT).until(() -> skep("alert ls").contains("git-deploy-failed"));
            assertThat(tasks()).isEqualTo(tasks);

            String second = push(repository, "app/web/Dockerfile", "FROM busybox\nENV RELEASE=2\n");
            awaitListed("shop", "{{.Sync}} {{.Commit}}", "synced " + second);
            assertThat(skep("task exec shop_web.1 env")).contains("RELEASE=2");

            push(repository, "app/compose.yaml", COMPOSE.formatted("build: web\n    entrypoint: [\"false\"]"));
            awaitListed("shop", "{{.Sync}} {{.Commit}} ({{.Suspended}})", "rolled back " + second + " ()");
            repository.git("reset", "--hard", second);
            assertThat(node.skep("stack sync shop").expect(0).out()).contains("runs commit " + second.substring(0, 7));

            skep("service scale -d shop_web=2");
            awaitListed("shop", "{{.Sync}} {{.Drift}}", "drifted shop_web: replicas 1 -> 2");

            skep("stack rollback -d --to 1 shop");
            awaitListed("shop", "{{.Sync}} {{.Commit}}", "suspended " + first);
            assertThat(webhook(WEBHOOK_KEY)).isEqualTo(200);

            skep("stack resume shop");
            skep("stack rm shop");
            assertThat(webhook(WEBHOOK_KEY)).isEqualTo(403);
            assertThat(listed("shop", "{{.Sync}}")).isEmpty();
        }
    }

    @Test
    @Requires(REGISTRY)
    void keepsTheNewDigestOfAFollowedTagAndWaitsForALateImage() throws Exception {
        GitRepository repository = new GitRepository(directory.resolve("site"));
        LocalRegistry.Password password = LocalRegistry.Password.FIRST;
        try (GitSshServer server = new GitSshServer(repository, "127.0.0.1", directory);
                LocalRegistry registry = LocalRegistry.start(directory.resolve("registry"), password)) {
            String image = registry.push("web:v1", password);
            node.skepWithInput(password.text, "login", "-u", "alice", "--password-stdin", registry.address())
                    .expectSuccess();
            String compose = COMPOSE.formatted("image: " + image).replace("command:", "entrypoint:");
            repository.commit("compose.yaml", compose);
            skep("secret create site-key " + server.clientKey());
            String deploy = "stack deploy --with-registry-auth --git " + server.url()
                    + " --git-secret site-key --git-host-key " + server.hostKey() + " site";
            node.skep(deploy).expect(0);
            String inspect = "service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' site_web";
            String first = skep(inspect);

            registry.push("web:v2", "web:v1", password);
            repository.commit("compose.yaml", compose + "    x-skep: {image: {check: 12h}}\n");
            node.skep("stack sync site").expect(0);
            await().atMost(TIMEOUT).until(() -> !skep(inspect).equals(first));
            String second = skep(inspect);
            assertThat(skep("service history site_web")).contains("image.updates");
            skep("service scale -d site_web=2");
            awaitListed("site", "({{.Drift}})", "(site_web: replicas 1 -> 2)");

            node.skep("stack sync site").expect(0);
            assertThat(skep(inspect)).isEqualTo(second);

            String tasks = "stack ps -q --filter desired-state=running site";
            String serving = skep(tasks);
            String early = repository.commit("compose.yaml", compose.replace("web:v1", "web:v3"));
            assertThat(node.skep(deploy + " --git-interval 10s").expect(1).err())
                    .contains("cannot get the image: no such image");
            assertThat(skep(tasks)).isEqualTo(serving);
            registry.push("web:v1", "web:v3", password);
            awaitListed("site", "{{.Sync}} {{.Commit}}", "synced " + early);
            assertThat(skep(tasks)).isNotEqualTo(serving);
            skep("stack rm site");
        }
    }

    @Test
    void deploysOverHttpsWithTheCurrentRightsOfTheUser() throws Exception {
        GitRepository repository = new GitRepository(directory.resolve("blog"));
        String first = repository.commit("compose.yaml", """
                services:
                  web: {image: busybox, command: sleep 1000, network_mode: none, stop_signal: KILL,
                        deploy: {update_config: {monitor: 100ms}}}
                """);
        String compose = Files.readString(repository.directory().resolve("compose.yaml"));
        Path key = directory.resolve("ci");
        GitRepository.run(directory, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "ci", "-f", key.toString());
        skep("user add ci --role operator");
        skep("user key add ci " + key + ".pub");
        try (GitHttpsServer server = new GitHttpsServer(repository, directory)) {
            node.skepWithInput(GitHttpsServer.TOKEN, "secret", "create", "token", "-")
                    .expectSuccess();
            skep("secret create git-ca " + server.certificate());
            node.skep("stack deploy --git " + server.url().replace("//", "//" + GitHttpsServer.TOKEN + "@") + " blog")
                    .expect(1);
            String deploy = "stack deploy --git " + server.url()
                    + " --git-secret token --git-ca-secret git-ca --resolve-image never blog";
            node.sshAs("ci", key, "", deploy).expect(0);
            assertThat(listed("blog", "{{.Sync}} {{.Commit}} {{.User}}")).isEqualTo("synced " + first + " ci");

            // The deploys belong to the user, so they continue without the key.
            skep("user key rm ci ci");
            repository.commit("compose.yaml", compose.replace("image:", "volumes: [/etc:/host], image:"));
            assertThat(node.skep("stack sync blog").expect(1).err()).contains("needs the role admin");

            Path hostFile = Files.writeString(directory.resolve("host-file"), "A=1");
            Files.createSymbolicLink(repository.directory().resolve("link"), hostFile);
            for (String file : List.of(hostFile.toString(), "link")) {
                repository.commit("compose.yaml", compose.replace("image:", "env_file: " + file + ", image:"));
                assertThat(node.skep("stack sync blog").expect(1).err()).contains("env_file");
            }

            skep("user update ci --role viewer");
            repository.commit("compose.yaml", compose);
            assertThat(node.skep("stack sync blog").expect(1).err()).contains("ci is viewer");

            skep("user rm ci");
            skep("user add ci --role operator");
            assertThat(node.skep("stack sync blog").expect(1).err())
                    .contains("user 'ci', who set up the deploy, was removed");
            assertThat(listed("blog", "{{.Commit}}")).isEqualTo(first);

            skep("stack unlink blog");
            assertThat(listed("blog", "{{.Services}} ({{.Sync}})")).isEqualTo("1 ()");
            assertThat(GitRepository.run(node.stateDir(), "sh", "-c", "grep -rl $0 . || true", GitHttpsServer.TOKEN))
                    .as("files with the token")
                    .isEmpty();
        }
    }
}
