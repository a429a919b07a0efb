package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.command.support.value.PlacementPreferenceParser;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JobStatus;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Service;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.Version;

/** Tests the optional sections of {@code service inspect --pretty}. */
class ServicePrettyPrinterTest {

    private final FakeControl control = new FakeControl();

    private String printed(Service.Builder service) {
        control.services.add(service.build());
        return CommandRunner.print(CommandRunner.run(
                new ServiceInspect(control, List::of, InstantSource.fixed(Fakes.NOW)),
                new FakeSession(),
                "--pretty",
                "web"));
    }

    @Test
    void printsJobRuns() {
        Service.Builder job = Fakes.service("web", 1).toBuilder();
        job.getSpecBuilder()
                .setReplicatedJob(ReplicatedJob.newBuilder().setMaxConcurrent(2).setTotalCompletions(5));
        job.setJobStatus(JobStatus.newBuilder()
                .setJobIteration(Version.newBuilder().setIndex(3))
                .setLastExecution(Fakes.ago(180)));
        assertThat(printed(job)).contains("""
                        Service Mode:           Replicated Job
                         Max Concurrent:        2
                         Total Completions:     5
                         Run:                   3
                         Last Execution:        3 minutes ago
                        Placement:
                        ContainerSpec:
                        """).doesNotContain("UpdateConfig");
    }

    @Test
    void printsPlacementAndUpdateStatus() {
        Service.Builder web = Fakes.service("web", 2).toBuilder().setRevision(7);
        web.getSpecBuilder()
                .getTaskBuilder()
                .getPlacementBuilder()
                .addConstraints("node.role==worker")
                .addConstraints("node.labels.a==b")
                .addPreferences(PlacementPreferenceParser.parse("spread=node.labels.zone"))
                .setMaxReplicas(1)
                .setStrategy("binpack");
        web.getSpecBuilder()
                .setUpdate(UpdateConfig.newBuilder()
                        .setParallelism(2)
                        .setDelay(Duration.newBuilder().setSeconds(3))
                        .setMaxFailureRatio(0.25f)
                        .setFailureAction(UpdateConfig.FailureAction.ROLLBACK)
                        .setOrder(UpdateConfig.UpdateOrder.START_FIRST)
                        .setMaxWait(Duration.newBuilder().setSeconds(60)));
        assertThat(printed(web)).contains("Revision:               7").contains("""
                        Placement:
                         Constraints:           [node.role==worker, node.labels.a==b]
                         Preferences:           [spread=node.labels.zone]
                         Max Replicas Per Node: 1
                         Strategy:              binpack
                        UpdateConfig:
                         Parallelism:           2
                         Delay:                 3s
                         On failure:            rollback
                         Max failure ratio:     0.25
                         Update order:          start-first
                         Max wait:              1m0s
                        """);
    }

    @Test
    void printsVirtualIps() {
        control.networks.add(Network.newBuilder()
                .setId("net1")
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("front")))
                .build());
        Service.Builder web = Fakes.service("web", 1).toBuilder();
        web.getEndpointBuilder()
                .addVirtualIps(
                        Endpoint.VirtualIP.newBuilder().setNetworkId("net1").setAddr("10.0.1.2/24"));
        assertThat(printed(web)).contains("""
                        Virtual IPs:
                         front:                 10.0.1.2/24
                        """);
    }
}
