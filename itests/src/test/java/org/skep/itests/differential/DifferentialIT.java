package org.skep.itests.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.DOCKERD_28;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.differential.Transcript.Difference;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.Skep;
import org.skep.itests.peer.SwarmMode;

/**
 * Skep and swarm mode produce the same output for the same commands, except for the differences in
 * {@link KnownDifferences}.
 */
@Requires(DOCKERD_28)
@LongTest
class DifferentialIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    @Test
    void differsFromSwarmModeOnlyAsDocumented() throws IOException {
        Transcript docker = transcript(new SwarmMode(), host -> "/run/docker.sock");
        Transcript skep = transcript(
                new Skep(), host -> host.state().resolve("docker.sock").toString());

        KnownDifferences explanations = KnownDifferences.parse(TestResources.read("explanations.txt"));
        List<Difference> unexplained = Transcript.differences(docker, skep).stream()
                .filter(difference -> !explanations.explain(difference))
                .toList();

        System.out.println(explanations.report());
        assertThat(unexplained).as("unexplained differences").isEmpty();
        assertThat(explanations.unused()).as("unused explanations").isEmpty();
    }

    private static Transcript transcript(OrchestratorDriver orchestrator, Function<VirtualHost, String> socket)
            throws IOException {
        VirtualHost first = hosts.get(1);
        hosts.all().forEach(orchestrator::start);
        orchestrator.init(first);
        for (VirtualHost other : hosts.all().subList(1, 3)) {
            orchestrator.join(other, first, true);
        }
        ScriptRunner script = new ScriptRunner(orchestrator, first);
        script.awaitOutput("node ls --format '{{.ManagerStatus}}'", "\\A((Leader|Reachable)\\s+){3}\\Z");
        new TutorialScenario(script).run();
        VirtualHost worker = hosts.get(3);
        orchestrator.demote(first, worker);
        eventually(
                "the node is a worker",
                () -> orchestrator.run(worker, List.of("node", "ls")).status() != 0);
        new ReadBackScenario(first, worker, socket, script.transcript()).run();
        hosts.all().forEach(orchestrator::leave);
        return script.transcript();
    }
}
