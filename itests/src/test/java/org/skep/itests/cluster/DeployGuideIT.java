package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Runs the commands of {@code docs/guides/deploy-an-app.md} on two hosts. The section "Use your own domain" is left
 * out, because its commands contact a public CA.
 */
class DeployGuideIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines().withContainerdStore(2);

    private static final String IMAGE_SCRIPT = "itests/src/test/resources/org/skep/itests/cluster/shop-images";
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
    private static final Duration SECTION_TIMEOUT = Duration.ofMinutes(5);

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);
    private final Path project = manager.home().resolve("shop");
    private final Path backups = manager.home().resolve("backups");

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

        follow("Back up the database").expectSuccess();
        assertThat(backups.resolve("shop_data/snapshots")).isNotEmptyDirectory();
        awaitPage("Honey: 1 ordered");
        assertThat(follow("Open the site").expectSuccess()).contains("Honey: 2 ordered");
        follow("Restore the database").expectSuccess();
        awaitPage("Honey: 1 ordered");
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
        return SwarmFixture.of(List.of(manager), List.of(worker));
    }

    /** Runs the commands of one section on the manager, until a command fails. */
    private Result follow(String heading) throws IOException {
        String commands = commandsOf(heading).replace("/mnt/backups", backups.toString());
        Path bin = Path.of(Distribution.unpack().skep()).getParent();
        List<String> command = new ArrayList<>(List.of("env", "-C", project.toString(), "-u", "DOMAIN"));
        command.add("PATH=" + bin + ":" + System.getenv("PATH"));
        command.add("SKEP_STATE_DIR=" + manager.state());
        command.add("HOME=" + manager.home());
        command.add("no_proxy=*");
        command.addAll(List.of("sh", "-ec", commands));
        return manager.run(new byte[0], SECTION_TIMEOUT, command);
    }

    private static String commandsOf(String heading) throws IOException {
        String guide = Files.readString(Distribution.sources().resolve("docs/guides/deploy-an-app.md"));
        int start = guide.indexOf("\n## " + heading + "\n");
        assertThat(start).as("the position of the section " + heading).isPositive();
        Matcher block = COMMANDS.matcher(guide.substring(start, guide.indexOf("\n## ", start + 1)));
        assertThat(block.find()).as(heading + " has commands").isTrue();
        return block.group(1);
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
