package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.itests.cluster.support.MigratingStack.docker;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.MigratingStack;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Moves a Docker swarm of three hosts to Skep, back, and to Skep for good, while a client writes to PostgreSQL. The
 * hosts use the engine on the {@code PATH}.
 */
@Requires(POSTGRESQL)
class MigrationIT {
    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    private final VirtualHost manager = hosts.get(1);

    @Test
    void migratesThereBackAndThereAgainWithoutLosingRows() throws IOException {
        try (MigratingStack stack = new MigratingStack(hosts, "worker")) {
            stack.allowDatabaseOnAllHosts();
            // The command omits the notice if the engine responds slowly.
            eventually(
                    "info names the command",
                    () -> manager.skep("info").expectSuccess().contains("swarm migrate"));
            stack.assertWorking();
            completeWork();

            prepareWithoutStoppingTasks(stack);
            refusesToLoseTheVolumeOfAnImage(stack);

            move(stack, "--force");
            assertIngressWorks();

            assertWorkStaysCompleted();
            move(stack, "--rollback --force");
            assertThat(manager.skep("service ls -q").expectSuccess()).isBlank();

            move(stack, "--force");
            List<String> tasks = skepTasks();

            assertThat(manager.skep("stack deploy --resolve-image never -c " + stack.composeFile() + " shop")
                            .expectSuccess())
                    .contains("Stack shop has not changed");
            assertThat(stack.migrate("--finish --force").expectSuccess()).contains("have left swarm mode");

            stack.assertWorking();
            assertIngressWorks();
            assertThat(skepTasks()).isEqualTo(tasks);
            for (VirtualHost host : hosts.all()) {
                assertThat(docker(host, "info", "--format", "{{.Swarm.LocalNodeState}}"))
                        .isEqualTo("inactive");
            }
            assertThat(manager.skep("info").expectSuccess()).doesNotContain("swarm migrate");
        }
    }

    /** A job and a service without restarts, which each add a line to a file. */
    private void completeWork() throws IOException {
        Files.writeString(manager.home().resolve("work.yaml"), """
                x-work: &work
                  image: busybox:latest
                  command: sh -c 'echo ran >>/host/runs'
                  volumes: ["%s:/host"]
                services:
                  job:
                    <<: *work
                    depends_on: [once]
                    deploy: {mode: replicated-job, placement: {constraints: [node.role==manager]}}
                  once:
                    <<: *work
                    deploy: {restart_policy: {condition: none}, placement: {constraints: [node.role==manager]}}
                """.formatted(manager.home()));
        docker(manager, "stack", "deploy", "--resolve-image", "never", "-c", manager.home() + "/work.yaml", "work");
        eventually(
                "the work has completed",
                () -> docker(manager, "stack", "ps", "--format", "{{.CurrentState}}", "work")
                                .lines()
                                .filter(state -> state.startsWith("Complete"))
                                .count()
                        == 2);
    }

    private void assertWorkStaysCompleted() {
        manager.skep("stack deploy --resolve-image never -c " + manager.home() + "/work.yaml work")
                .expectSuccess();
        assertThat(manager.home().resolve("runs")).hasContent("ran\nran");
    }

    private void prepareWithoutStoppingTasks(MigratingStack stack) {
        List<String> tasks = swarmModeTasks();

        assertThat(stack.migrate("--dry-run").expectSuccess()).contains("services: 3");
        assertThat(stack.migrate("--force").expect(1).err())
                .contains("refused: node host2", "refused: node host3", "no service was stopped");
        stack.prepare();

        assertThat(swarmModeTasks()).isEqualTo(tasks);
    }

    private void refusesToLoseTheVolumeOfAnImage(MigratingStack stack) {
        String build = "printf 'FROM busybox\\nVOLUME /state\\n' | DOCKER_BUILDKIT=0 docker build -q -t stateful -";
        // The migration would query a registry for an image that a node lacks.
        hosts.all().forEach(host -> host.run("sh", "-ec", build).expectSuccess());
        String create = "service create -d --no-resolve-image --name stateful --stop-grace-period 1s"
                + " --constraint node.role==manager stateful sleep 9999";
        docker(manager, create.split(" "));
        String[] listContainers = {"ps", "-q", "--filter", "label=com.docker.swarm.service.name=stateful"};
        eventually("the task runs", () -> !docker(manager, listContainers).isEmpty());
        String volume = docker(manager, "inspect", "-f", "{{(index .Mounts 0).Name}}", docker(manager, listContainers));
        String loss = "service stateful has the anonymous volume " + volume + " at /state on node host1";

        assertThat(stack.migrate("--force").expect(1).err()).contains("refused: " + loss);
        assertThat(stack.migrate("--dry-run --discard-anonymous-volumes")
                        .expect(0)
                        .err())
                .contains("warning: " + loss);

        docker(manager, "service", "rm", "stateful");
        stack.awaitReadyToMigrate();
    }

    private static void move(MigratingStack stack, String options) {
        assertThat(stack.migrate(options).expectSuccess()).contains("DOWNTIME").contains(MigratingStack.SERVICES);
        stack.assertWorking();
        for (VirtualHost host : hosts.all()) {
            String container = docker(host, "ps", "-q", "--filter", "name=shop_web");
            assertThat(docker(host, "exec", container, "ip", "addr"))
                    .as("the macvlan address")
                    .contains("inet 192.0.2.");
        }
    }

    private void assertIngressWorks() {
        for (VirtualHost host : hosts.all()) {
            eventually(
                    "port 8080 of " + host + " responds",
                    () -> hosts.runExternally(new byte[0], "curl", "-fsm", "2", "http://" + host.address() + ":8080/")
                            .expectSuccess()
                            .startsWith("web v2"));
        }
    }

    private List<String> skepTasks() {
        return manager.skep("stack ps -q --filter desired-state=running shop")
                .expectSuccess()
                .lines()
                .sorted()
                .toList();
    }

    private List<String> swarmModeTasks() {
        return docker(manager, "stack", "ps", "-q", "--filter", "desired-state=running", "shop")
                .lines()
                .sorted()
                .toList();
    }
}
