package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.ROOT;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.git.testing.GitRepository;
import org.skep.git.testing.GitSshServer;
import org.skep.itests.ProcessRunner.Result;

/**
 * The user {@code ci} is limited to the stacks {@code mine*}. Each entry of the tables in {@code stack-scope} must work
 * for the stack {@code mine}, and must treat the stack {@code vault} like a stack that does not exist.
 */
@Timeout(120)
@Requires({ROOT, RUNNING_ENGINE, GIT, SSH})
class StackScopeIT {

    private static final String LIMITED = "you are limited to the stacks mine*";
    private static final String DEPLOY = "stack deploy --detach --resolve-image never ";
    private static final String STACK = """
            services:
              web:
                image: busybox
                command: sh -c "echo log of {}; exec sleep 600"
                stop_signal: KILL
                deploy: {update_config: {monitor: 100ms}}
                secrets: [{source: key, x-skep: {env: KEY}}]
                configs: [site]
                volumes: ["data:/data", "slot:/slot"]
              front:
                image: busybox
                deploy: {replicas: 0}
                x-skep: {routes: ["{}.test:80", "*.{}.test:80"]}
              job:
                image: busybox
                command: "true"
                deploy: {mode: replicated-job, labels: {skep.on-demand: "true"}}
            networks: {default: {driver: bridge}}
            volumes: {data: null, slot: {name: "{{.Service.Name}}-{{.Task.Slot}}"}}
            secrets: {key: {file: key}}
            configs: {site: {content: "site of {}"}}
            """;

    @TempDir
    private static Path directory;

    private static SkepNode node;
    private static Path key;
    private static int inputs;

    @BeforeAll
    static void start() throws IOException {
        node = new SkepNode(
                Distribution.workDirectory("scope").resolve("state"),
                "--runtime",
                "docker",
                "--ui-addr",
                "127.0.0.1:0");
        node.start();
        node.init();
        node.shareSshConnections(directory);
        key = node.stateDir().resolve("ssh/client_key");
        // No node has this label, so no proxy starts.
        node.skep("plugin set ingress node-label=proxy=true 'internal-names=*.test';"
                        + " user add ci --role operator --stack 'mine*' --key " + key
                        + ".pub")
                .expectSuccess();
        sshAs("local", archive(STACK.replace("{}", "vault")), DEPLOY + "vault -")
                .expectSuccess();
        sshAs("ci", archive(STACK.replace("{}", "mine")), DEPLOY + "mine -").expectSuccess();
        node.skep("service wait vault_web; service wait mine_web").expectSuccess();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
            ProcessRunner.run(
                    List.of("docker", "volume", "rm", "mine_data", "mine_web-1", "vault_data", "vault_web-1"));
            ProcessRunner.run(List.of(
                    "docker",
                    "rmi",
                    "-f",
                    "mine-built-app",
                    "skep.internal/mine-built-app",
                    "vault-built-app",
                    "skep.internal/vault-built-app"));
        }
    }

    private static Result sshAs(String user, String input, String command) {
        return node.sshAs(user, key, input, command);
    }

    private static String output(Result result) {
        return "status " + result.status() + "\n" + result.out() + result.err();
    }

    private static String archive(String composeFile) throws IOException {
        Path project = Files.createTempDirectory(directory, "project");
        Files.writeString(project.resolve("compose.yaml"), composeFile);
        Files.writeString(project.resolve("key"), "hunter2");
        return ProcessRunner.run(List.of("tar", "c", "-C", project.toString(), "."))
                .expectSuccess();
    }

    private static List<String> table(String file, String verdict) throws IOException {
        try (Stream<String> lines =
                Files.lines(Distribution.sources().resolve("itests/src/test/resources/stack-scope/" + file))) {
            return lines.filter(line -> line.startsWith(verdict + " "))
                    .map(line -> line.substring(verdict.length() + 1))
                    .toList();
        }
    }

    private static List<String> commands(String user) {
        return sshAs(user, "", "help")
                .expectSuccess()
                .lines()
                .filter(line -> line.matches(" {2}\\S.*"))
                .map(line -> line.strip().split(" {2}")[0])
                .toList();
    }

    @Test
    void tableHasEveryCommand() throws IOException {
        List<String> allowed = table("commands.txt", "allow");
        Map<Boolean, List<String>> listed = commands("local").stream()
                .collect(Collectors.partitioningBy(
                        name -> allowed.stream().anyMatch(row -> (row + " ").startsWith(name + " "))));

        assertThat(listed.get(false))
                .as("commands that commands.txt does not allow")
                .containsExactlyInAnyOrderElementsOf(table("commands.txt", "deny"));
        assertThat(commands("ci")).containsExactlyInAnyOrderElementsOf(listed.get(true));
    }

    @Test
    void tableHasEveryRoute() throws IOException {
        List<String> rows = new ArrayList<>(table("routes.txt", "allow"));
        rows.addAll(table("routes.txt", "deny"));

        assertThat(ApiRoutes.patterns())
                .hasSizeGreaterThan(50)
                .allSatisfy(route -> assertThat(rows)
                        .as("a row of routes.txt for %s", route)
                        .anyMatch(row -> row.matches(route + "([? ].*)?")));
    }

    @Test
    void refusesCommandsOutsideStacks() throws IOException {
        List<String> denied = table("commands.txt", "deny");

        // With --help, a command that is wrongly allowed does nothing.
        Result result =
                sshAs("ci", "", denied.stream().map(name -> name + " --help").collect(Collectors.joining("; ")));

        assertThat(result.out()).isEmpty();
        assertThat(denied)
                .allSatisfy(name -> assertThat(result.err())
                        .containsAnyOf("cannot run '" + name + "': " + LIMITED, "'" + name + "' needs the role admin"));
    }

    @Test
    void commandsSeeOnlyOwnStacks() throws IOException {
        checkRows(table("commands.txt", "allow"), "status 0", row -> {
            // Each input differs, so that an update creates a version.
            String input = row.startsWith("source")
                    ? "service ls"
                    : "name: any\nservices: {app: {image: busybox, command: '%d', deploy: {replicas: 0}}}"
                            .formatted(++inputs);
            return output(sshAs("ci", input, row.startsWith("stack diff") ? row + " || echo differs" : row));
        });
    }

    @Test
    void routesSeeOnlyOwnStacks() throws IOException {
        checkRows(table("routes.txt", "allow"), "HTTP/1.1 20", StackScopeIT::request);
        assertThat(table("routes.txt", "deny"))
                .allSatisfy(row -> assertThat(request(row))
                        .as(row)
                        .startsWith("HTTP/1.1 403")
                        .contains(LIMITED));
    }

    private static void checkRows(List<String> rows, String success, UnaryOperator<String> run) {
        String inspectVault =
                "service inspect vault_web vault_front vault_job; secret inspect vault_key; config inspect vault_site";
        String before = node.skep(inspectVault).expectSuccess();
        SoftAssertions softly = new SoftAssertions();
        for (String row : rows) {
            softly.assertThat(run.apply(row.replace("{}", "mine")))
                    .as(row)
                    .startsWith(success)
                    .doesNotContain("vault", "hunter2");
            if (row.contains("{}")) {
                // The rows that change an object of their own are also tried on the objects that vault has.
                String existing = row.contains("create")
                        ? row
                        : row.replaceAll("\\{}(_extra|_api|-preview)", "{}" + existingSuffix(row));
                softly.assertThat(run.apply(existing.replace("{}", "vault")))
                        .as(existing)
                        .isEqualTo(run.apply(existing.replace("{}", "ghost")).replace("ghost", "vault"));
            }
        }
        softly.assertAll();
        assertThat(node.skep(inspectVault).expectSuccess()).isEqualTo(before);
    }

    private static String existingSuffix(String row) {
        return Map.of("service", "_web", "secret", "_key", "config", "_site", "network", "_default")
                .getOrDefault(row.replaceFirst("^(?:[A-Z]+ /)?(\\w+?)s?\\b.*", "$1"), "");
    }

    private static String request(String row) {
        String[] parts = row.replace("{now}", Long.toString(Instant.now().getEpochSecond()))
                .split(" ", 3);
        String path = parts[1];
        if (path.contains("{version}")) {
            Matcher version = Pattern.compile("\"Index\":(\\d+)")
                    .matcher(request("GET " + path.substring(0, path.indexOf("/update"))));
            path = path.replace("{version}", version.find() ? version.group(1) : "1");
        }
        return node.requestAs("ci", key, parts[0] + " " + path, parts.length > 2 ? parts[2] : "")
                .replaceFirst("(?i)Date: .*", "");
    }

    @Test
    void composeFileCannotReachAnotherStack() throws IOException {
        assertRefused(
                "secrets: [s]",
                "secrets: {s: {external: true, name: vault_key}}",
                "external secret vault_key does not exist");
        assertRefused("secrets: [s]", "secrets: {s: {file: key, name: vault_key}}", "secret vault_key exists");
        assertRefused("configs: [c]", "configs: {c: {external: true, name: vault_site}}", "vault_site does not exist");
        assertRefused(
                "networks: [n]",
                "networks: {n: {external: true, name: vault_default}}",
                "vault_default does not exist");
        assertRefused(
                "volumes: ['v:/v']", "volumes: {v: {external: true, name: vault_data}}", "no such volume: vault_data");
        assertRefused("volumes: ['v:/v']", "volumes: {v: {name: vault_data}}", "no such volume: vault_data");
        assertRefused("volumes: ['v:/v']", "volumes: {v: {name: 'vault_{{\"data\"}}'}}", "outside your stacks");
        assertRefused("volumes: ['/etc:/v']", "", "needs the role admin");
        assertRefused("x-skep: {routes: ['vault.test/below:80']}", "", "vault.test is in use outside your stacks");
        assertRefused("x-skep: {routes: ['www.vault.test:80']}", "", "www.vault.test is in use outside your stacks");
        assertRefused("x-skep: {routes: ['bank.com:80,tls=internal']}", "", "only an admin can get a certificate");
        assertRefused("x-skep: {routes: ['new.test:80,tls=secret:vault_key']}", "", "no such secret: vault_key");
        assertRefused("x-skep: {routes: ['new.test:80,auth=secret:vault_key']}", "", "no such secret: vault_key");

        assertThat(sshAs("ci", "", "volume inspect mine_web-1").expectSuccess())
                .contains("\"com.docker.stack.namespace\": \"mine\"");
    }

    private static void assertRefused(String service, String rest, String error) throws IOException {
        assertThat(deploy("ci", "mine-2", "", "image: busybox, " + service, rest)
                        .expect(1)
                        .err())
                .contains(error);
    }

    private static Result deploy(String user, String stack, String flags, String service, String rest)
            throws IOException {
        return sshAs(
                user,
                archive("services: {app: {deploy: {replicas: 0}, " + service + "}}\n" + rest),
                DEPLOY + flags + " " + stack + " -");
    }

    @Test
    void buildsWithoutHostAccessOrOtherImages() throws IOException {
        String build = "build: {context: ., dockerfile_inline: \"FROM %s\\nCOPY key /\"%s}";
        deploy("local", "vault-built", "--build", build.formatted("busybox", ""), "")
                .expectSuccess();
        deploy("ci", "mine-built", "--build", build.formatted("busybox", ""), "")
                .expectSuccess();
        assertThat(sshAs("ci", "", "service ls").expectSuccess()).contains("skep.internal/mine-built-app:");

        Map<String, String> errors = Map.of(
                build.formatted("busybox", ", network: host"),
                LIMITED,
                build.formatted("busybox", ", tags: [busybox]"),
                LIMITED,
                build.formatted("skep.internal/vault-built-app", ""),
                "no such image",
                build.formatted("$${I%.x}", "").replace("FROM", "ARG I=vault-built-app.x\\nFROM"),
                "cannot determine the images",
                build.formatted("busybox AS a\\nONBUILD COPY --from=vault-built-app /key /\\nFROM a", ""),
                "no such image",
                build.formatted("vault-built-app", ""),
                "no such image",
                "image: skep.internal/vault-built-app, " + build.formatted("busybox", ""),
                "outside your stacks",
                "image: skep.internal/vault-built-app",
                "no such image");
        for (Map.Entry<String, String> attempt : errors.entrySet()) {
            assertThat(deploy("ci", "mine-built", "--build", attempt.getKey(), "")
                            .expect(1)
                            .err())
                    .as(attempt.getKey())
                    .contains(attempt.getValue());
        }
        assertThat(deploy("ci", "vault-built", "--build", build.formatted("busybox", ""), "")
                        .expect(1)
                        .err())
                .contains(LIMITED);
    }

    @Test
    void anIdPrefixOfAnOwnSecretDoesNotOpenAnotherSecretToGit() throws IOException {
        String prefix = sshAs("ci", "x", "secret create --label com.docker.stack.namespace=mine mine_git -")
                .expectSuccess()
                .substring(0, 8);
        sshAs("local", "token", "secret create " + prefix + " -").expectSuccess();

        assertThat(sshAs(
                                "ci",
                                "",
                                "stack deploy --git https://127.0.0.1:" + FreePort.next() + "/shop --git-secret "
                                        + prefix + " mine-git")
                        .expect(1)
                        .err())
                .contains("no such secret: " + prefix);
    }

    @Test
    void promotesOwnCanaries() throws IOException {
        String file = """
                services:
                  app:
                    image: busybox
                    command: sleep %d
                    stop_signal: KILL
                    deploy: {update_config: {monitor: 100ms}}
                    x-skep: {update: {canary: 1}}
                networks: {default: {driver: bridge}}
                """;
        String deploy = "stack deploy --resolve-image never mine-canary -";
        sshAs("ci", file.formatted(600), deploy).expectSuccess();
        sshAs("ci", file.formatted(601), deploy).expectSuccess();

        assertThat(sshAs("ci", "", "stack promote mine-canary").expectSuccess())
                .contains("Promoting service mine-canary_app");
    }

    @Test
    void removingAStackKeepsTheCertificateOfASharedHostName() {
        String file = "services: {app: {image: busybox, deploy: {replicas: 0}, x-skep: {routes: ['%s']}}}\n"
                + "networks: {default: {driver: bridge}}";
        sshAs("local", file.formatted("shared.test/mine:80,tls=off"), DEPLOY + "mine-shared -")
                .expectSuccess();
        sshAs("local", file.formatted("shared.test/other:80"), DEPLOY + "neighbor -")
                .expectSuccess();
        // Unlike "route ls", this command lists only the published routes.
        eventually(
                "the route is published",
                () -> node.skep("route top").expectSuccess().contains("shared.test/other"));

        sshAs("ci", "", "stack rm mine-shared").expectSuccess();

        assertThat(node.skep("route ls; stack rm neighbor").expectSuccess()).containsPattern("neighbor_app +80 +off");
    }

    @Test
    void warnsAboutRoutesWhenTheyAreWritten() throws IOException {
        String route = "grpc.test:80,protocol=h2c,auth=secret:mine-grpc_users";
        String file = "services: {app: {image: busybox, deploy: {replicas: 0}, x-skep: {routes: ['%s']}}}\n"
                + "networks: {default: {driver: bridge}}";
        sshAs("local", "ann:hunter2abcdeE", "secret create -l com.docker.stack.namespace=mine-grpc mine-grpc_users -")
                .expectSuccess();

        assertThat(List.of(
                        sshAs("ci", archive(file.formatted(route)), DEPLOY + "mine-grpc -"),
                        sshAs("ci", "", "service update -d --env-add A=1 mine-grpc_app"),
                        sshAs("ci", "", "route ls"),
                        sshAs(
                                "local",
                                "",
                                "service create -d --name grpc --replicas 0 --no-resolve-image --route other-" + route
                                        + " busybox")))
                .allSatisfy(result ->
                        assertThat(output(result)).startsWith("status 0").contains("seems to have DES hashes"));
        node.skep("service rm grpc; stack rm mine-grpc").expectSuccess();
    }

    @Test
    @Requires(RESTIC)
    void backupsOfAnOperatorExpireNoSnapshotsOfOthers() throws IOException {
        node.skep("user add ops --role operator --key " + key
                        + ".pub; backup-target create disk --password-secret vault_key --repository "
                        + Files.createDirectory(directory.resolve("backups")))
                .expectSuccess();
        String backup = "volume backup vault_data --target disk --keep-last 1";
        node.skep("backup schedule --volume vault_data --target disk --keep-last 1 '0 0 29 2 *'")
                .expectSuccess();
        String ofAdmin = node.skep("volume backup vault_data").expectSuccess().strip();

        String first =
                sshAs("ops", "", "volume backup vault_data").expectSuccess().strip();
        String second = sshAs("ops", "", backup).expectSuccess().strip();

        assertThat(node.skep("volume snapshots vault_data").expectSuccess())
                .contains(ofAdmin, second)
                .doesNotContain(first);
    }

    @Test
    void deploysOwnStackFromGit() throws Exception {
        GitRepository repository = new GitRepository(directory.resolve("repository"));
        repository.commit("compose.yaml", "services: {app: {image: busybox, deploy: {replicas: 0}}}");
        try (GitSshServer server =
                new GitSshServer(repository, "127.0.0.1", Files.createDirectory(directory.resolve("git-keys")))) {
            String clientKey = Files.readString(server.clientKey());
            String deploy = "stack deploy --resolve-image never --git '" + server.url() + "#main' --git-host-key "
                    + server.hostKey() + " --git-secret ";
            sshAs("local", clientKey, "secret create vault_git -; " + deploy + "vault_git vault-git")
                    .expectSuccess();
            sshAs("ci", clientKey, "secret create --label com.docker.stack.namespace=mine-keys mine-keys_git -")
                    .expectSuccess();
            assertThat(sshAs("ci", "", deploy + "vault_git mine-git").expect(1).err())
                    .contains("no such secret");

            checkRows(
                    List.of(
                            deploy + "mine-keys_git {}-git",
                            "stack ls",
                            "complete 'stack sync '",
                            "stack logs --deploy {}-git",
                            "stack sync {}-git",
                            "stack suspend {}-git",
                            "stack resume {}-git",
                            "stack unlink {}-git",
                            "stack rm {}-git"),
                    "status 0",
                    row -> output(sshAs("ci", "", row)));

            assertThat(node.skep("stack ls --format '{{.Name}} {{.Sync}} {{.User}}'")
                            .expectSuccess())
                    .contains("vault-git synced local");
            node.skep("stack rm vault-git").expectSuccess();
        }
    }

    @Test
    void dockerClientDeploysOwnStack() throws IOException {
        List<String> options = node.sshCommand("ci", key);
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(
                bin.resolve("ssh"),
                "#!/bin/sh\nPATH='" + System.getenv("PATH") + "' exec " + String.join(" ", options)
                        + " docker system dial-stdio\n");
        Files.setPosixFilePermissions(bin.resolve("ssh"), PosixFilePermissions.fromString("rwx------"));
        byte[] file = "version: '3.8'\nservices: {app: {image: busybox, deploy: {replicas: 0}}}"
                .getBytes(StandardCharsets.UTF_8);
        Map<String, String> environment =
                Map.of("PATH", bin + ":" + System.getenv("PATH"), "DOCKER_HOST", "ssh://127.0.0.1");
        String deploy = "docker stack deploy --resolve-image never -c - ";

        assertThat(ProcessRunner.run(
                                List.of("sh", "-c", deploy + "mine-cli && docker stack ls && docker stack rm mine-cli"),
                                file,
                                environment)
                        .expectSuccess())
                .contains("Creating service mine-cli_app", "Removing network mine-cli_default")
                .doesNotContain("vault");
        assertThat(ProcessRunner.run(List.of("sh", "-c", deploy + "ghost"), file, environment)
                        .expect(1)
                        .err())
                .contains(LIMITED);
    }

    @Test
    void dashboardShowsOnlyOwnStacks() throws Exception {
        DashboardClient admin = DashboardClient.signIn(node, "local", key);
        DashboardClient ci = DashboardClient.signIn(node, "ci", key);

        // The admin's snapshot, which is open at the same time, must not be shared.
        try (Stream<String> all = admin.socket("/live")) {
            assertThat(all.filter(line -> line.contains("vault_web")).iterator())
                    .hasNext();
            assertThat(readUntil(ci, "/live", "mine_web")).doesNotContain("vault");
        }
        assertThat(readUntil(ci, "/logs?of=mine_web", "log of mine")).doesNotContain("vault");
        assertThat(readUntil(ci, "/logs?of=vault_web", "no such service")).doesNotContain("log of");
        assertThat(readUntil(ci, "/panels?page=service&subject=mine_job", "Run now"))
                .doesNotContain("vault");
        assertThat(readUntil(admin, "/panels?page=pages/jobs", "sections")).contains("vault_job");
        for (String page :
                List.of("overview", "plugins", "pages/jobs", "pages/routes", "service", "service&subject=vault_job")) {
            assertThat(readUntil(ci, "/panels?page=" + page, "sections")).doesNotContain("vault");
        }
        assertThat(ci.post("/run", "service scale --detach mine_front=0").body())
                .contains("\"status\":0");
        assertThat(ci.post("/run", "service scale --detach vault_web=0").body()).contains("no such service");
    }

    /** Returns the response up to the first line with the text. */
    private static String readUntil(DashboardClient dashboard, String path, String text) throws Exception {
        StringBuilder response = new StringBuilder();
        try (Stream<String> lines = path.startsWith("/panels") ? dashboard.get(path) : dashboard.socket(path)) {
            assertThat(lines.anyMatch(line -> response.append(line).indexOf(text) >= 0))
                    .as("%s in %s", text, response)
                    .isTrue();
        }
        return response.toString();
    }

    @Test
    void changedLimitAppliesToNextCommand() {
        node.skep("user add guest --stack vault --key " + key + ".pub").expectSuccess();
        assertThat(sshAs("guest", "", "service ls").expectSuccess())
                .contains("vault_web")
                .doesNotContain("mine_web");
        assertThat(sshAs("guest", "", "stack rm vault").expect(1).err()).contains("needs the role operator");

        assertThat(node.skep("user update guest --stack mine --stack 'x*'; user ls")
                        .expectSuccess())
                .containsPattern("guest +viewer +1 +swarm +mine,x\\*");
        assertThat(sshAs("guest", "", "service ls").expectSuccess())
                .contains("mine_web")
                .doesNotContain("vault_web");
        assertThat(node.skep("user update guest --role admin").expect(1).err()).contains("cannot be an admin");
        assertThat(node.skep("user add other --local --stack mine").expect(1).err())
                .contains("only a user of the swarm");

        node.skep("user update guest --all-stacks").expectSuccess();
        assertThat(sshAs("guest", "", "service ls").expectSuccess()).contains("mine_web", "vault_web");
    }
}
