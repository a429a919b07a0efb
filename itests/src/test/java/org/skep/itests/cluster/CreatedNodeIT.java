package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.DPKG;
import static org.skep.api.testing.Requirement.SSHD;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Provisions two hosts as nodes: one with only Linux and SSH, and one with Skep's Debian package. The only manager is
 * then lost permanently and another host replaces it from a backup, while the tasks keep running. Finally the first
 * host is wiped.
 */
@Requires({SSHD, DPKG})
@LongTest
class CreatedNodeIT {

    /** Mounts overlays, so that the host sees the machine's files but its own changes stay private. */
    private static final String PRIVATE_OVERLAY_SCRIPT = """
            mkdir /run/sshd
            names=$(cat /etc/hosts)
            for place in /etc /opt /usr /var/lib; do
                mkdir -p $1$place $1/work$place
                mount -t overlay -o lowerdir=$place,upperdir=$1$place,workdir=$1/work$place own $place
            done
            echo "$names" >/etc/hosts
            """;

    /** Installs the package over an earlier installation from the tarball. */
    private static final String INSTALL_SCRIPT = """
            mkdir -p /opt/skep/etc /opt/skep/lib
            echo "state-dir\t= '/var/lib/skep' # the usual" >/opt/skep/etc/skep.conf
            touch /opt/skep/lib/old.jar
            dpkg --force-depends,unsafe-io --no-triggers -i $1/distribution/target/skep_*_all.deb </dev/null
            test ! -e /opt/skep/lib/old.jar
            skepd --version
            dpkg -L skep | grep -qx /usr/lib/systemd/system/skepd.service
            dpkg -L skep | grep -qx /usr/share/doc/skep/changelog.gz
            test ! -L /usr/share/doc/skep/copyright
            dpkg -L skep | grep -qx /usr/share/doc/skep/manual
            test -s /opt/skep/share/doc/docs/reference/cli.md
            """;

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(4);

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost spare = hosts.get(4);
    private final Path keys = manager.home();

    /** Generates a key pair and returns its fingerprint. */
    private String generateKey(String name, String type) {
        String file = keys.resolve(name).toString();
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", type, "-N", "", "-f", file))
                .expectSuccess();
        return ProcessRunner.run(List.of("ssh-keygen", "-lf", file))
                .expectSuccess()
                .split(" ")[1];
    }

    private BackgroundProcess startSshd(VirtualHost host) {
        host.run(
                        "sh",
                        "-ec",
                        PRIVATE_OVERLAY_SCRIPT,
                        "sh",
                        host.home().resolve("own").toString())
                .expectSuccess();
        String options = "%s -D -f /dev/null -h %s -h %s -o ListenAddress=%s -o AuthorizedKeysFile=%s -o StrictModes=no"
                        .formatted(
                                Program.pathOf("sshd"),
                                keys.resolve("other"),
                                keys.resolve("host"),
                                host.address(),
                                keys.resolve("user.pub"))
                + " -o PidFile=none -o SetEnv=PATH=" + System.getenv("PATH");
        return BackgroundProcess.start(host.command(BackgroundProcess.killedOnEof(List.of(options.split(" ")))));
    }

    /** Runs a command that copies Skep to both hosts and starts it there. */
    private static Result createNodes(VirtualHost manager, String line) {
        return manager.skepd().shell().run(line, "", Duration.ofMinutes(5));
    }

    @Test
    void provisionsNodesOverSshAndRestoresLostManager() throws IOException {
        VirtualHost host = hosts.get(2);
        VirtualHost other = hosts.get(3);
        // The SSH server offers its ECDSA host key after its other keys.
        String hostKey = generateKey("host", "ecdsa");
        generateKey("other", "ed25519");
        generateKey("user", "ed25519");
        String login = " -i %s --host-key %s ".formatted(keys.resolve("user"), hostKey);
        String create = "node create --runtime process --setting label=origin=ssh" + login
                + "ssh://%s ssh://%s".formatted(host.address(), other.address());
        SwarmFixture swarm = SwarmFixture.of(List.of(manager), List.of());
        swarm.skep("service create -d --name lasting --constraint node.hostname==host2 --replicas 2 any sleep 90012");
        try (BackgroundProcess first = startSshd(host);
                BackgroundProcess second = startSshd(other)) {
            assertThat(createNodes(manager, create.replace(hostKey, "SHA256:other"))
                            .err())
                    .contains("which is not the expected key");
            other.run("sh", "-ec", INSTALL_SCRIPT, "sh", Distribution.sources().toString())
                    .expectSuccess();
            String java = other.run("sh", "-c", "readlink -f \"$(command -v java)\"")
                    .expectSuccess()
                    .strip();
            other.run("mount", "--bind", "/dev/null", java).expectSuccess();
            Result created = createNodes(manager, create).expect(1);
            assertThat(created.out()).startsWith(host.address() + " is node ").hasLineCount(1);
            assertThat(created.err())
                    .isEqualTo(
                            "Warning: " + host.address() + ": the host has no systemd, so skepd will not start at boot:"
                                    + " add /opt/skep/bin/skepd to the host's init system\n" + "Error: "
                                    + other.address()
                                    + ": the host lacks Java 25 or later: use --install to install from its package repositories\n");

            Set<String> tasks = swarm.awaitRunning("lasting", 2);
            replaceManager();
            // That address now belongs to a different network interface.
            host.run("ip", "neigh", "flush", "all").expectSuccess();
            SwarmFixture.eventually(
                    "the worker is back", () -> SwarmFixture.status(spare, host).equals("Ready"));

            // A second run repairs the installation and completes the steps that failed.
            other.run("umount", java).expectSuccess();
            host.run("rm", "-r", "/opt/skep/lib").expectSuccess();
            assertThat(createNodes(spare, create + " --manager").expectSuccess())
                    .startsWith(created.out())
                    .hasLineCount(2);
            SwarmFixture.eventually(
                    "both are managers",
                    () -> List.of(host, other).stream()
                            .allMatch(node ->
                                    SwarmFixture.managerStatus(spare, node).equals("Reachable")));
            assertThat(SwarmFixture.runningTasks(spare, "lasting")).hasSize(2).isEqualTo(tasks);
            assertThat(SwarmFixture.countProcesses(host, "sleep 90012")).isEqualTo(2);

            host.run("/usr/local/bin/skep", "version").expectSuccess();
            assertThat(spare.skep("node ls -q --filter label=origin=ssh").expectSuccess())
                    .hasLineCount(2);
            assertThat(createNodes(spare, create.replace(hostKey, "SHA256:other") + " --if-not-exists")
                            .expectSuccess())
                    .as("no login takes place")
                    .hasLineCount(2);
            assertThat(other.run("cat", "/etc/skep/skep.conf").out())
                    .as("settings from before and after the package installation")
                    .isEqualTo("state-dir\t= '/var/lib/skep' # the usual\nlabel = origin=ssh\nruntime = process\n");

            String wipe = "node rm --force --wipe" + login + "host2 host3";
            assertThat(spare.skep(wipe).expect(1).err()).contains("demote it first");
            spare.skep("node demote host2 host3").expectSuccess();
            SwarmFixture.eventually(
                    "both are workers",
                    () -> List.of(host, other).stream()
                            .allMatch(node ->
                                    SwarmFixture.managerStatus(spare, node).isEmpty()));
            Result wiped = spare.skep(wipe).expect(1);
            assertThat(wiped.out()).isEqualTo("host2\n");
            assertThat(wiped.err()).contains("then 'apt purge skep' on it");
            assertThat(SwarmFixture.status(spare, host)).isEmpty();
            assertThat(SwarmFixture.countProcesses(host, "sleep 90012")).isZero();
            assertThat(host.run("sh", "-c", "ls -d /opt/skep /var/lib/skep /usr/local/bin/skep")
                            .out())
                    .isEmpty();
        }
    }

    private void replaceManager() throws IOException {
        Path passphrase = Files.writeString(keys.resolve("passphrase"), "correct horse battery\n");
        String backup = " --passphrase-file %s %s".formatted(passphrase, keys.resolve("swarm.backup"));
        manager.skep("swarm backup" + backup).expectSuccess();
        manager.powerOff();
        spare.changeAddress(manager.number());
        spare.skepd().start();
        spare.skep("swarm restore --force" + backup).expectSuccess();
    }
}
