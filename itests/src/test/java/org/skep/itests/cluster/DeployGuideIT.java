package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.BUILDX;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.PSYCOPG;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.SSHD;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.ManualCommands;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.HostGitServer;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Runs the commands of {@code docs/guides/deploy-an-app.md} on two hosts. The section "Use your own domain" is left
 * out, because its commands contact a public CA. Also changes the shop's password as {@code secrets.md} describes.
 */
@Requires({BUILDX, HAPROXY, RESTIC, GIT, SSHD, POSTGRESQL, PSYCOPG})
@LongTest
class DeployGuideIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines().withContainerdStore(2);

    private static final String IMAGE_SCRIPT = "itests/src/test/resources/org/skep/itests/cluster/shop-images";
    private static final Duration SECTION_TIMEOUT = Duration.ofMinutes(5);

    private static final String VISITS =
            "while sleep 0.2; do curl -sk --noproxy '*' $(seq -f 'https://shop.localhost/#%g' 5) >/dev/null; done";

    /** Prints the status of each order. */
    private static final String ORDERS = "while sleep 0.05; do curl -sk -m 30 --noproxy '*' -o /dev/null"
            + " -w '%{http_code}\\n' --data '' https://shop.localhost/order/1; done";

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);
    private final Path project = manager.home().resolve("shop");
    private final Path backups = manager.home().resolve("backups");
    private HostGitServer git;

    @Test
    void guideWorksAsWritten() throws IOException {
        SwarmFixture swarm = prepareHosts();

        follow("Deploy the shop").expectSuccess();
        awaitPage("Honey: 0 ordered");
        assertThat(follow("Open the site").expectSuccess()).contains("Honey: 1 ordered");
        Set<String> first = swarm.awaitRunning("shop_web", 3);
        assertThat(first).as("the worker has fetched the image").anyMatch(task -> task.endsWith("@host2"));

        follow("Release a new version").expectSuccess();
        awaitPage("Candle: 0 ordered");
        Set<String> second = swarm.awaitRunning("shop_web", 3);
        assertThat(second).doesNotContainAnyElementsOf(first);

        String error = follow("When a migration fails").expect(1).err();
        assertThat(error).contains("pre-start step 1 failed", "003-price.sql: relation \"product\" does not exist");
        awaitPage("Candle: 0 ordered");
        follow("Roll back").expectSuccess();
        assertThat(swarm.runningTasks("shop_web")).isEqualTo(second);

        assertThat(follow("Run the nightly job").expectSuccess()).contains("Honey: 1 ordered");

        follow("Back up the shop").expectSuccess();
        swarm.skep("backup unschedule --verify --target offsite");
        assertThat(backups.resolve("shop_data/snapshots")).isNotEmptyDirectory();
        awaitPage("Honey: 1 ordered");
        assertThat(follow("Open the site").expectSuccess()).contains("Honey: 2 ordered");
        follow("Restore the shop").expectSuccess();
        awaitPage("Honey: 1 ordered");

        int orders = 1 + changePasswordTwice(swarm);
        String login = currentLogin();

        follow("Deploy from Git").expectSuccess();
        Set<String> fromGit = swarm.awaitRunning("shop_web", 3);
        try (BackgroundProcess visitors =
                BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", VISITS))))) {
            assertThat(follow("Push a bad release").expect(1).err())
                    .containsPattern(
                            "commit \\w{7} was rolled back: shop_web: .* the new tasks failed 100.0% .* most errors at /");
        }
        assertThat(swarm.awaitRunning("shop_web", 3)).isEqualTo(fromGit);
        assertThat(swarm.skep("stack history shop")).containsPattern("local +\\w{7} +\\w+ +Rolled back");
        awaitPage("Honey: " + orders + " ordered");
        assertThat(currentLogin()).as("the login after a deploy and a rollback").isEqualTo(login);
    }

    /** Changes to the second role and back, and returns the number of orders during the changes. */
    private int changePasswordTwice(SwarmFixture swarm) throws IOException {
        Set<String> database = swarm.awaitRunning("shop_db", 1);
        String first = ManualCommands.between("docs/guides/secrets.md", "## Change a database's password", "\n## ");
        String second = first.replaceFirst("(?s).*old=shop new=shop2", "old=shop2 new=shop");
        int orders = changePassword(first) + changePassword(second);
        assertThat(swarm.runningTasks("shop_db")).isEqualTo(database);
        return orders;
    }

    /** Runs the commands while the shop takes orders, and returns the number of orders. */
    private int changePassword(String commands) throws IOException {
        String oldLogin = currentLogin();
        List<String> statuses = new ArrayList<>();
        try (BackgroundProcess customers =
                BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", ORDERS))))) {
            statuses.add(customers.readLine());
            run(commands).expectSuccess();
            statuses.addAll(customers.finish());
        }
        assertThat(statuses).containsOnly("303");

        String newLogin = currentLogin();
        String logs =
                run("skep service logs shop_db; skep service logs shop_web").expectSuccess()
                        + Files.readString(manager.state().resolve("log/audit.log"))
                        + manager.skepd().log();
        assertThat(logs).doesNotContain(newLogin.split(":")[1]);
        logIn(newLogin).expectSuccess();
        assertThat(logIn(oldLogin).expect(2).err()).contains("password authentication failed");
        return statuses.size();
    }

    private String currentLogin() {
        return run("skep task exec shop_web.1 cat /run/secrets/db_login")
                .expectSuccess()
                .strip();
    }

    private Result logIn(String login) {
        return run("skep task exec shop_db psql postgresql://" + login + "@db/shop -c 'TABLE orders'");
    }

    @AfterEach
    void stopGitServer() {
        if (git != null) {
            git.close();
        }
    }

    private SwarmFixture prepareHosts() throws IOException {
        String script = Distribution.sources().resolve(IMAGE_SCRIPT).toString();
        // Only the manager has the base image, so the worker can get the shop's image only from the swarm.
        manager.run("sh", script, "python").expectSuccess();
        for (VirtualHost host : hosts.all()) {
            host.run("sh", script, "postgres").expectSuccess();
            host.skepd().options("--runtime", "docker");
        }
        String example = Distribution.sources().resolve("examples/shop").toString();
        manager.run("cp", "-R", example, project.toString()).expectSuccess();
        Files.createDirectory(backups);
        git = HostGitServer.start(manager);
        return SwarmFixture.of(List.of(manager), List.of(worker));
    }

    /** Runs the commands of one section on the manager, until a command fails. */
    private Result follow(String heading) throws IOException {
        return run(commandsOf(heading)
                .replace("/mnt/backups", backups.toString())
                // A scheduled backup would replace the backup that the test restores.
                .replace("0 3 * * *", "0 3 29 2 *")
                .replace("git@git.example.com:acme/shop.git", git.url())
                .replace("SHA256:FINGERPRINT", git.fingerprint()));
    }

    private Result run(String commands) {
        Path bin = Path.of(Distribution.unpack().skep()).getParent();
        List<String> command = new ArrayList<>(List.of("env", "-C", project.toString(), "-u", "DOMAIN"));
        command.add("PATH=" + bin + ":" + System.getenv("PATH"));
        command.add("SKEP_STATE_DIR=" + manager.state());
        command.add("HOME=" + manager.home());
        command.add("no_proxy=*");
        command.addAll(git.clientVariables());
        command.addAll(List.of("sh", "-ec", commands));
        return manager.run(new byte[0], SECTION_TIMEOUT, command);
    }

    private static String commandsOf(String heading) throws IOException {
        String commands = ManualCommands.between("docs/guides/deploy-an-app.md", "\n## " + heading + "\n", "\n## ");
        assertThat(commands).as("the commands of " + heading).isNotEmpty();
        return commands;
    }

    /** Waits until the proxy of each host returns the text. The guide's own requests verify the certificate. */
    private static void awaitPage(String text) {
        for (VirtualHost host : hosts.all()) {
            eventually(host + " serves " + text, () -> {
                Result page = host.run("curl", "-sSk", "-m", "10", "--noproxy", "*", "https://shop.localhost/");
                assertThat(page.expectSuccess()).contains(text);
                return true;
            });
        }
    }
}
