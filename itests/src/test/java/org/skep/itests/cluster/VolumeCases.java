package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.ATTR;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests that tasks get their data, with the engine's volumes. */
@Requires({RSYNC, ATTR})
abstract class VolumeCases extends SharedSwarmCases {
    /** A volume plug-in of the engine with one volume, "shelved". */
    private static final String PLUGIN = """
            use IO::Socket::UNIX;
            my $server = IO::Socket::UNIX->new(Local => "/run/docker/plugins/shelf.sock", Listen => 5) or die;
            exit if fork;
            close STDIN; close STDOUT; close STDERR;
            while (my $client = $server->accept) {
                my $length = 0;
                while (<$client>) { $length = $1 if /^content-length: (\\d+)/i; last if /^\\r$/ }
                read $client, my $request, $length;
                my $body = $request =~ /"Name":"(?!shelved")/ ? '{"Err":"no such volume"}'
                    : '{"Implements":["VolumeDriver"],"Mountpoint":"/run/shelf","Volume":{"Name":"shelved"}}';
                print $client "HTTP/1.0 200 OK\\r\\n\\r\\n$body";
            }
            """;

    private static final String IDLE = " --update-monitor 100ms --stop-grace-period 0s busybox sleep 9999";

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost first = hosts.get(2);
    private final VirtualHost second = hosts.get(3);

    VolumeCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    /** The plug-in must run before the daemon starts. */
    static void startEnginePlugin(VirtualHost withPlugin) {
        withPlugin
                .run(
                        "sh",
                        "-c",
                        "mkdir -p /run/shelf /run/docker/plugins && echo shelved >/run/shelf/f && perl -e \"$0\"",
                        PLUGIN)
                .expectSuccess();
        withPlugin.engine().docker("volume", "create", "-d", "shelf", "shelved").expectSuccess();
    }

    @AfterEach
    void removeServices() {
        hosts.restoreAll();
        swarm.removeAllServices();
    }

    private static String inVolume(VirtualHost host, String volume, String script) {
        return host.engine()
                .docker("run", "--rm", "--network", "none", "-v", volume + ":/d", "busybox", "sh", "-c", script)
                .expectSuccess()
                .strip();
    }

    private String inTask(String service, String command) {
        return swarm.skep("task exec " + service + ".1 " + command).strip();
    }

    private static boolean hasVolume(VirtualHost host, String volume) {
        return host.engine().docker("volume", "inspect", volume).status() == 0;
    }

    private void awaitOutput(String command, String... expected) {
        eventually(command + " prints " + List.of(expected), () -> {
            assertThat(swarm.skep(command)).contains(expected);
            return true;
        });
    }

    @Test
    void usesAndKeepsVolumesOfTheEngine() {
        inVolume(second, "old", "echo precious >/d/f");

        swarm.skep("service create -q --name app --mount src=old,dst=/d --mount src=filled,dst=/etc,readonly" + IDLE);
        swarm.skep("volume create -d shelf shelved");
        swarm.skep("service create -q --name plugin --mount src=shelved,dst=/d" + IDLE);

        assertThat(inTask("app", "cat /d/f")).isEqualTo("precious");
        assertThat(inVolume(second, "filled", "ls /d")).contains("passwd");
        assertThat(inTask("plugin", "cat /d/f")).isEqualTo("shelved");

        swarm.removeAllServices();
        Result removal = manager.skep("volume rm --force old filled");
        removal.expectSuccess();
        assertThat(removal.err()).contains("volume old", "host3", "Skep did not create it");
        assertThat(inVolume(second, "old", "cat /d/f")).isEqualTo("precious");
        assertThat(hasVolume(second, "filled")).isFalse();
    }

    @Test
    void taskStaysWithItsBindDirectoryUntilTheUserChoosesACopy() {
        Path directory = manager.home().resolve("bound");
        hosts.all()
                .forEach(host -> host.run("sh", "-c", "mkdir -p $0 && mount -t tmpfs own $0", directory.toString())
                        .expectSuccess());
        String data = directory.resolve("data").toString();
        String write = "mkdir $0 && echo rows >$0/f";
        first.run("sh", "-c", write, data).expectSuccess();
        swarm.skep(
                "service create -q --name app --constraint node.role==worker --mount type=bind,bind-create-src,dst=/d,src="
                        + data + IDLE);
        assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");
        try {
            assertThat(manager.skep("node drain --wait host2").expect(1).err())
                    .contains("bind mount " + data, "--force");
            assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");

            second.run("sh", "-c", write, data).expectSuccess();
            manager.skep("node drain --wait host2").expect(1);
            swarm.skep("volume update " + data + " --use-node host3");
            swarm.skep("node drain --wait host2");
        } finally {
            swarm.skep("node update --availability active host2");
        }

        swarm.awaitRunning("app", 1, first);
        assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");
    }

    @Test
    void existingVolumeKeepsTheDeviceThatTheEnginesReport() {
        String shared = manager.home().resolve("shared").toString();
        manager.run("sh", "-c", "mkdir $0 && echo rows >$0/f", shared).expectSuccess();
        List.of(first, second)
                .forEach(host -> host.engine()
                        .docker(
                                "volume",
                                "create",
                                "-o",
                                "type=none",
                                "-o",
                                "o=bind",
                                "-o",
                                "device=" + shared,
                                "files")
                        .expectSuccess());

        swarm.skep("service create -q --name app --mount src=files,dst=/d" + IDLE);

        assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");
        assertThat(swarm.skep("volume inspect --format {{.Options.device}} files")
                        .strip())
                .isEqualTo(shared);
        assertThat(manager.skep("volume move files --to host1").expect(1).err()).contains("does not manage");
    }

    @Test
    void dataInTheStateDirectoryStaysInUse() {
        first.run(
                        "sh",
                        "-c",
                        "mkdir -p $0/both/_data $0/hidden/_data && echo skep >$0/both/_data/f",
                        first.state().resolve("volumes").toString())
                .expectSuccess();
        inVolume(first, "both", "echo engine >/d/f");
        inVolume(first, "hidden", "echo engine >/d/f");

        swarm.skep("service create -q --name app --mount src=both,dst=/both --mount src=hidden,dst=/hidden" + IDLE);

        assertThat(inTask("app", "cat /both/f /hidden/f").lines()).containsExactly("skep", "engine");
        assertThat(swarm.skep("volume inspect both")).contains("state/volumes/both/_data", "docker/volumes/both/_data");
    }

    @Test
    void drainMovesAllVolumesOfATaskWithTheirAttributes() {
        swarm.skep("service create -q --name app --constraint node.role==worker --restart-condition none"
                + " --mount 'src=slot-{{.Task.Slot}},dst=/d' --mount src=logs,dst=/logs" + IDLE);
        awaitOutput("volume ls -f name=slot-1 --format {{.Nodes}}", "host");
        VirtualHost source = swarm.host(
                swarm.skep("volume ls -f name=slot-1 --format {{.Nodes}}").strip());
        VirtualHost destination = source == first ? second : first;
        inTask("app", "touch /logs/line");
        inDirectory(
                source,
                "echo data >file; ln file hard; ln -s /etc/passwd soft; mkfifo pipe; truncate -s 8M holes;"
                        + " setfattr -n user.colour -v red file; chown 123:456 . file; chmod 4711 file; chmod 750 .");
        String describe = "stat -c '%n %u:%g %a %h %s %b %y %N' . file hard soft pipe holes; getfattr -d file";
        String before = inDirectory(source, describe);

        try {
            swarm.skep("node drain --wait " + source.name());
        } finally {
            swarm.skep("node update --availability active " + source.name());
        }

        swarm.awaitRunning("app", 1, source);
        assertThat(inDirectory(destination, describe)).isEqualTo(before).contains("user.colour");
        assertThat(inTask("app", "ls /logs")).isEqualTo("line");
        assertThat(hasVolume(source, "slot-1")).isFalse();
        assertThat(manager.skep("volume rm -f slot-1").err()).contains("in use");
        awaitOutput("volume ls -f name=slot-1 --format '{{.Nodes}} {{.Size}}'", destination.name(), "kB");
    }

    @Test
    void drainThatCannotMoveAVolumeLeavesItsTaskRunning() {
        inVolume(first, "stuck", "echo rows >/d/f");
        swarm.skep("service create -q --name app --constraint node.role==worker --mount src=stuck,dst=/d" + IDLE);
        Set<String> tasks = swarm.runningTasks("app");
        second.run("mount", "--bind", "/bin/false", Program.pathOf("rsync")).expectSuccess();
        try {
            assertThat(manager.skep("node drain --wait host2").expect(1).err())
                    .contains("volume stuck cannot move", "rsync", "--force");
            assertThat(swarm.runningTasks("app")).isEqualTo(tasks);
            awaitOutput("alert ls", "drain-blocked", "host2");

            swarm.skep("service update -q --force app");
            assertThat(inTask("app", "cat /d/f"))
                    .as("the data of the task that restarted on the drained node")
                    .isEqualTo("rows");

            assertThat(manager.skep("node drain --wait --force host2").expect(0).err())
                    .contains("still has data of volume stuck");
            assertThat(swarm.runningTasks("app")).isEmpty();
        } finally {
            second.run("umount", "--lazy", Program.pathOf("rsync")).expectSuccess();
        }
        try {
            swarm.skep("node drain --wait host2");
        } finally {
            swarm.skep("node update --availability active host2");
        }

        swarm.awaitRunning("app", 1, first);
        assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");
        assertThat(first.home().resolve("docker/volumes/stuck/_skep"))
                .as("the marker of the kept source")
                .isNotEmptyFile();
    }

    @Test
    void servicesRunAndMovesWaitWhileTheBundleIsStopped() {
        inVolume(first, "waiting", "echo rows >/d/f");
        hosts.all().forEach(host -> host.skep("bundle stop org.skep.volumes").expectSuccess());
        try {
            swarm.skep("service create -q --name app --constraint node.role==worker --mount src=waiting,dst=/d"
                    + " --mount src=new,dst=/new" + IDLE);
            manager.skep("bundle start org.skep.volumes").expectSuccess();
            assertThat(manager.skep("volume move waiting --to host3").expect(1).err())
                    .contains("node host2", "is stopped", "bundle start");

            manager.skep("bundle stop org.skep.volumes").expectSuccess();
            swarm.skep("node drain host2");
            swarm.skep("service update -q --force app");
            assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");

            List.of(first, second, manager)
                    .forEach(host -> host.skep("bundle start org.skep.volumes").expectSuccess());
            swarm.awaitRunning("app", 1, first);
            assertThat(inTask("app", "cat /d/f")).isEqualTo("rows");
        } finally {
            hosts.all().forEach(host -> host.skep("bundle start org.skep.volumes"));
            swarm.skep("node update --availability active host2");
        }
    }

    private static String inDirectory(VirtualHost host, String script) {
        return host.run(
                        "sh",
                        "-ec",
                        "cd $0; " + script,
                        host.home().resolve("docker/volumes/slot-1/_data").toString())
                .expectSuccess();
    }
}
