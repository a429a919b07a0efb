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
 * out, because its commands contact a public CA.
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
        awaitPage("Honey: 1 ordered");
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
        String commands = commandsOf(heading)
                .replace("/mnt/backups", backups.toString())
                // A scheduled backup would stop the database during the test.
                .replace("0 3 * * *", "0 3 29 2 *")
                .replace("git@git.example.com:acme/shop.git", git.url())
                .replace("SHA256:FINGERPRINT", git.fingerprint());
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
