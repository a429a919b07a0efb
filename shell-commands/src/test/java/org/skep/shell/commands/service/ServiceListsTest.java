package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Endpoint;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus;
import org.skep.shell.budget.MemoryBudget;
import picocli.CommandLine.ParameterException;

class ServiceListsTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final Service web = Fakes.service("web", 3);

    @BeforeEach
    void populate() {
        Service agent = Fakes.service("agent", 0).toBuilder()
                .setSpec(Fakes.spec("agent", 0).toBuilder()
                        .setGlobal(GlobalService.getDefaultInstance())
                        .setAnnotations(Fakes.spec("agent", 0).getAnnotations().toBuilder()
                                .putLabels("tier", "infra")))
                .build();
        ServiceSpec.Builder published = web.getSpec().toBuilder();
        published
                .getEndpointBuilder()
                .addPorts(PortConfig.newBuilder()
                        .setPublishMode(PortConfig.PublishMode.HOST)
                        .setPublishedPort(8080)
                        .setTargetPort(80));
        control.services.add(web.toBuilder().setSpec(published).build());
        control.services.add(agent);
        control.nodes.add(Fakes.node());
        control.tasks.add(Fakes.task(web, 10, 2, TaskState.RUNNING));
        control.tasks.add(
                Fakes.failed(Fakes.task(web, 2, 1, TaskState.FAILED), "task: non-zero exit (137): out of memory"));
        control.tasks.add(Fakes.task(web, 2, 2, TaskState.RUNNING));
        control.tasks.add(Fakes.failed(Fakes.task(web, 1, 1, TaskState.PENDING), "no suitable node"));
        control.tasks.add(Fakes.task(agent, 0, 1, TaskState.RUNNING));
    }

    private String list(String... words) {
        return CommandRunner.print(CommandRunner.run(new ServiceLs(control), session, words));
    }

    private String tasks(String... words) {
        return CommandRunner.print(
                CommandRunner.run(new ServicePs(control, new MemoryBudget(), CLOCK), session, words));
    }

    @Test
    void listsServices() {
        assertThat(list()).isEqualTo("""
                        ID            NAME   MODE        REPLICAS  IMAGE     PORTS
                        agentservice  agent  global      1/1       alpine:3
                        webservice00  web    replicated  2/3       alpine:3  *:8080->80/tcp""");
        assertThat(list("-q")).isEqualTo("agentservice\nwebservice00");
        assertThat(list("-q", "--no-trunc")).contains("webservice000000000000000");
    }

    @Test
    void tasksOfANodeThatIsDownDoNotCountAsRunning() {
        Node.Builder lost = Fakes.node("lost", "host2", false).toBuilder();
        lost.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.add(lost.build());
        Task there = control.tasks.stream()
                .filter(task -> task.getServiceId().startsWith("agent"))
                .findFirst()
                .orElseThrow();
        control.tasks.add(there.toBuilder().setId("other").setNodeId("lost").build());
        assertThat(list("-f", "name=agent")).contains("  1/1 ");
    }

    @Test
    void filtersServices() {
        assertThat(list("-q", "-f", "name=we")).isEqualTo("webservice00");
        assertThat(list("-q", "-f", "mode=global")).isEqualTo("agentservice");
        assertThat(list("-q", "-f", "label=tier")).isEqualTo("agentservice");
        assertThat(list("-q", "-f", "label=tier=front")).isEmpty();
        assertThat(list("-q", "-f", "name=web", "-f", "name=agent")).isEqualTo("agentservice\nwebservice00");
        assertThat(list("-q", "-f", "name=web", "-f", "mode=global")).isEmpty();
        assertThatThrownBy(() -> list("-f", "color=red"))
                .isInstanceOf(ParameterException.class)
                .hasMessage("'color' is not a valid filter key: use id, label, mode, name, runtime");
        assertThatThrownBy(() -> list("-f", "mode=some")).hasMessageContaining("use replicated, global");
        assertThatThrownBy(() -> list("-f", "name")).hasMessageContaining("use KEY=VALUE");
    }

    @Test
    void listsTasks() {
        assertThat(tasks("web")).isEqualTo("""
                        ID            NAME       IMAGE     NODE   DESIRED STATE  CURRENT STATE               ERROR                             PORTS
                        task1x1aaaaa  web.1      alpine:3  host1  Running        Pending 2 minutes ago       "no suitable node"
                        task2x2aaaaa  web.2      alpine:3  host1  Running        Running about a minute ago
                        task2x1aaaaa   \\_ web.2  alpine:3  host1  Shutdown       Failed 2 minutes ago        "task: non-zero exit (137): ou…"
                        task10x2aaaa  web.10     alpine:3  host1  Running        Running about a minute ago""");
        assertThat(tasks("web", "--no-trunc", "-f", "desired-state=shutdown"))
                .contains("\"task: non-zero exit (137): out of memory\"")
                .contains("task2x1aaaaaaaaaaaaaaaaaa")
                .doesNotContain("task2x2");
        assertThat(tasks("web", "-q", "-f", "desired-state=Running")).hasLineCount(3);
        assertThat(tasks("web", "-q", "-f", "desired-state=ready")).isEmpty();
        assertThatThrownBy(() -> tasks("web", "-f", "desired-state=up")).hasMessageContaining("use new, ");
        assertThat(tasks("agent")).contains("agent.node1aaaaaaaaaaaaaaaaaaaa");
        assertThat(tasks("web", "--no-resolve", "-f", "node=self")).contains("webservice000000000000000.2  ");
    }

    @Test
    void listsRunningTaskFirstAfterRollback() {
        control.tasks.add(Fakes.task(web, 2, 3, TaskState.FAILED));

        assertThat(tasks("web", "-q", "-f", "name=web.2")).isEqualTo("task2x2aaaaa\ntask2x3aaaaa\ntask2x1aaaaa");
    }

    @Test
    void warnsAboutPortConflicts() {
        PortConfig port = PortConfig.newBuilder().setPublishedPort(8080).build();
        control.services.replaceAll(service -> service.toBuilder()
                .setEndpoint(Endpoint.newBuilder().addPorts(port))
                .build());
        Node.Builder beta = Fakes.node("n2", "beta", false).toBuilder();
        beta.getDescriptionBuilder().getNetworkingBuilder().addPortsTaken(port);
        control.nodes.add(beta.build());
        tasks("web");
        assertThat(session.stderr()).isEqualTo("warning: port 8080/tcp is in use by another program on node beta\n");
    }

    @Test
    void filtersTasksByServiceLabels() {
        assertThat(tasks("web", "agent", "-q", "-f", "label=tier=infra")).isEqualTo("task0x1aaaaa");
    }

    @Test
    void listsTasksDespiteUnknownService() {
        Outcome outcome = CommandRunner.run(new ServicePs(control, new MemoryBudget(), CLOCK), session, "web", "nope");
        assertThat(CommandRunner.print(outcome)).contains("web.10").endsWith("Error: no such service: nope");
        assertThat(tasks("nope")).isEqualTo("Error: no such service: nope");
    }

    @Test
    void inspectUsesDockerFieldNames() {
        Outcome outcome = CommandRunner.run(new ServiceInspect(control, List::of), session, "web", "nope");
        assertThat(outcome).isInstanceOfSatisfying(Outcome.Several.class, several -> {
            assertThat(several.failures()).hasSize(1);
            Outcome.Objects objects = (Outcome.Objects) several.outcomes().get(0);
            Map<String, Object> service = objects.objects().get(0);
            assertThat(service)
                    .containsEntry("ID", web.getId())
                    .containsEntry("Version", Map.of("Index", 10L))
                    .containsEntry("CreatedAt", "2026-11-20T11:50:00Z")
                    .containsKeys("UpdatedAt", "Spec", "Endpoint")
                    .doesNotContainKey("PreviousSpec");
            assertThat(at(service, "Spec", "TaskTemplate", "ContainerSpec", "Image"))
                    .isEqualTo("alpine:3");
            assertThat(at(service, "Spec", "Mode", "Replicated", "Replicas")).isEqualTo(3L);
            assertThat(at(service, "Spec", "EndpointSpec", "Ports"))
                    .isEqualTo(List.of(
                            Map.of("Protocol", "tcp", "TargetPort", 80, "PublishedPort", 8080, "PublishMode", "host")));
        });
    }

    @SuppressWarnings("unchecked")
    private static Object at(Map<String, Object> tree, String... path) {
        Object value = tree;
        for (String step : path) {
            value = ((Map<String, Object>) value).get(step);
        }
        return value;
    }

    @Test
    void prettyPrintsServices() {
        Service.Builder rich = control.services.get(0).toBuilder();
        rich.getSpecBuilder()
                .getTaskBuilder()
                .getContainerBuilder()
                .addArgs("sleep")
                .addArgs("9")
                .addEnv("A=1")
                .setDir("/srv")
                .setStopGracePeriod(Duration.newBuilder().setSeconds(90))
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("data")
                        .setTarget("/data"));
        rich.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.role==manager");
        rich.getSpecBuilder()
                .getTaskBuilder()
                .getResourcesBuilder()
                .getLimitsBuilder()
                .setNanoCpus(500_000_000)
                .setMemoryBytes(64 << 20);
        rich.getSpecBuilder().getAnnotationsBuilder().putLabels("tier", "front").putLabels("bare", "");
        rich.setUpdateStatus(UpdateStatus.newBuilder()
                .setState(UpdateStatus.UpdateState.COMPLETED)
                .setStartedAt(Fakes.ago(60))
                .setCompletedAt(Fakes.ago(30))
                .setMessage("update completed"));
        control.services.set(0, rich.build());
        assertThat(CommandRunner.print(
                        CommandRunner.run(new ServiceInspect(control, List::of, CLOCK), session, "--pretty", "web")))
                .isEqualTo("""
                        ID:                     webservice000000000000000
                        Name:                   web
                        Labels:
                         bare
                         tier=front
                        Service Mode:           Replicated
                         Replicas:              3
                        UpdateStatus:
                         State:                 completed
                         Started:               About a minute ago
                         Completed:             30 seconds ago
                         Message:               update completed
                        Placement:
                         Constraints:           [node.role==manager]
                        UpdateConfig:
                         Parallelism:           1
                         On failure:            pause
                         Monitoring Period:     5s
                         Max failure ratio:     0
                         Update order:          stop-first
                        RollbackConfig:
                         Parallelism:           1
                         On failure:            pause
                         Monitoring Period:     5s
                         Max failure ratio:     0
                         Rollback order:        stop-first
                        ContainerSpec:
                         Image:                 alpine:3
                         Args:                  sleep 9
                         Env:                   A=1
                         Dir:                   /srv
                         Init:                  false
                         StopGracePeriod:       1m30s
                        RestartPolicy:
                         Condition:             any
                         Delay:                 5s
                        Mounts:
                         Target:                /data
                          Source:               data
                          ReadOnly:             false
                          Type:                 volume
                        Resources:
                         Limits:
                          CPU:                  0.5
                          Memory:               64MiB
                        Endpoint Mode:          vip
                        Ports:
                         PublishedPort = 8080
                          Protocol = tcp
                          TargetPort = 80
                          PublishMode = host""");
    }

    @Test
    void showsAllocatedPorts() {
        Service.Builder chosen = Fakes.service("any", 1).toBuilder();
        PortConfig asked = PortConfig.newBuilder().setTargetPort(80).build();
        chosen.getSpecBuilder().getEndpointBuilder().addPorts(asked);
        chosen.getEndpointBuilder().addPorts(asked.toBuilder().setPublishedPort(30000));
        control.services.add(chosen.build());

        assertThat(CommandRunner.print(CommandRunner.run(new ServiceLs(control), session, "-f", "name=any")))
                .endsWith(" *:30000->80/tcp");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new ServiceInspect(control, List::of, CLOCK), session, "--pretty", "any")))
                .contains("PublishedPort = 30000");
    }

    @Test
    void rejectsPrettyWithFormat() {
        assertThatThrownBy(() -> CommandRunner.run(
                        new ServiceInspect(control, List::of, CLOCK), session, "--pretty", "-f", "x", "web"))
                .isInstanceOf(ParameterException.class)
                .hasMessage("--format cannot be combined with --pretty");
    }

    @Test
    void rejectsScalingServiceTwice() {
        assertThatThrownBy(() -> CommandRunner.run(new ServiceScale(control, CLOCK), session, "-d", "web=5", "web=6"))
                .hasMessageContaining("service web is given twice");
        assertThat(session.stdout()).isEmpty();
    }

    @Test
    void scaleContinuesAfterFailure() {
        Outcome outcome =
                CommandRunner.run(new ServiceScale(control, CLOCK), session, "-d", "web=5", "agent=2", "nope=1");
        assertThat(session.stdout()).isEqualTo("web scaled to 5\n");
        assertThat(CommandRunner.print(outcome))
                .contains("Error: service 'agent' cannot be scaled")
                .contains("Error: no such service: nope");
        assertThat(control.services().get("web").getSpec().getReplicated().getReplicas())
                .isEqualTo(5);
    }

    @Test
    void scaleToTheSameCountDoesNotResumeAPausedUpdate() {
        Service.Builder paused = Fakes.service("paused", 2).toBuilder();
        paused.getUpdateStatusBuilder().setState(UpdateStatus.UpdateState.PAUSED);
        control.services.add(paused.build());

        CommandRunner.run(new ServiceScale(control, CLOCK), session, "-d", "paused=2");

        assertThat(control.services().get("paused")).isEqualTo(paused.build());
    }

    @Test
    void rejectsInvalidScale() {
        for (String scale : List.of("web", "web=", "=3", "web=-1", "web=x", "web=99999999999")) {
            assertThatThrownBy(() -> CommandRunner.run(new ServiceScale(control, CLOCK), session, scale))
                    .isInstanceOf(ParameterException.class)
                    .hasMessageMatching("(?s).*(is not a scale|is not a number of replicas).*");
        }
    }

    @Test
    void removeContinuesAfterFailure() {
        Outcome outcome = CommandRunner.run(new ServiceRm(control), session, "nope", "web");
        assertThat(CommandRunner.print(outcome)).isEqualTo("web\nError: no such service: nope");
        assertThat(control.services).hasSize(1);
    }

    @Test
    void rollsBackAndWaits() {
        Instant[] now = {Fakes.NOW};
        control.following(
                () -> now[0] = now[0].plusSeconds(1), List.of(Fakes.serviceStatus(Fakes.NOW, Fakes.service("web", 0))));
        CommandRunner.run(new ServiceRollback(control, () -> now[0]), session, "web");
        assertThat(control.rolledBack).containsExactly(web.getId());
        assertThat(session.stdout()).isEqualTo("web\n");
        assertThat(session.stderr()).endsWith("converged\n");
    }

    @Test
    void createPrintsTheIdFirstAndThenWaits() {
        Instant[] now = {Fakes.NOW};
        Service one = Fakes.service("one", 1);
        control.following(
                () -> now[0] = now[0].plusSeconds(1),
                List.of(Fakes.serviceStatus(Fakes.NOW, one, Fakes.task(one, 1, 1, TaskState.RUNNING))));
        CommandRunner.run(
                new ServiceCreate(control, List::of, List.of(), () -> now[0]), session, "--name", "one", "alpine");
        assertThat(session.stdout()).isEqualTo(one.getId() + "\n");
        assertThat(session.stderr()).startsWith("overall progress: 1 out of 1 tasks\n");
    }

    @Test
    void createReportsWhyServiceCannotConverge() {
        Instant[] now = {Fakes.NOW};
        Service one = Fakes.service("one", 1);
        Task rejected = Fakes.failed(Fakes.task(one, 1, 1, TaskState.REJECTED), "no such image");
        control.following(() -> now[0] = now[0].plusSeconds(1), List.of(Fakes.serviceStatus(Fakes.NOW, one, rejected)));
        assertThatThrownBy(() -> CommandRunner.run(
                        new ServiceCreate(control, List::of, List.of(), () -> now[0]),
                        session,
                        "-q",
                        "--name",
                        "one",
                        "nope:1"))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(
                        "service one did not converge: 0 of 1 tasks are running; one.1: rejected on node host1");
        assertThat(session.stdout()).isEqualTo(one.getId() + "\n");
    }

    @Test
    void explainsTasks() {
        assertThat(CommandRunner.print(CommandRunner.run(new ServiceExplain(control), session, "web")))
                .isEqualTo("""
                        ID            TASK   WHY
                        task1x1aaaaa  web.1  a; b""");
    }

    @Test
    void explainsSeveralServicesInOneTable() {
        control.services.add(Fakes.service("queue", 1));

        assertThat(CommandRunner.print(CommandRunner.run(new ServiceExplain(control), session, "web", "queue")))
                .isEqualTo("""
                        ID            TASK     WHY
                        task1x1aaaaa  web.1    a; b
                        task1x1aaaaa  queue.1  a; b""");
    }
}
