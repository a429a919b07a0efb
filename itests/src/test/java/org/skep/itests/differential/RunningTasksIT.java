package org.skep.itests.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.DOCKERD_28;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.Skep;
import org.skep.itests.peer.SwarmMode;

/**
 * The containers of Skep and of swarm mode are the same on the same hosts, except for the differences in
 * {@code task-differences.txt}.
 */
@Requires(DOCKERD_28)
@LongTest
class RunningTasksIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    @BeforeAll
    static void startServers() {
        hosts.all().forEach(host -> HostSetting.runScript(host, "servers", List.of()));
    }

    @Test
    void tasksGetTheSettingsOfTheirHost() {
        compare(
                Stream.of(HostSetting.values())
                        .filter(setting -> setting != HostSetting.USERNS_REMAP)
                        .toList(),
                0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void tasksAreTheSameWithGeneratedSettings(long seed) {
        compare(new Choices(seed).someOf(List.of(HostSetting.values())), seed);
    }

    static LongStream seeds() {
        long first = Long.getLong("skep.seed", 2);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 2));
    }

    private static void compare(List<HostSetting> settings, long seed) {
        HostSetting.apply(settings, hosts.get(1), hosts.get(2));
        Transcript docker = transcript(new SwarmMode(), settings, seed);
        Transcript skep = transcript(new Skep(), settings, seed);

        KnownDifferences known = KnownDifferences.parse(TestResources.read("task-differences.txt"));
        assertThat(Transcript.differences(docker, skep))
                .filteredOn(difference -> !known.explain(difference))
                .as("unexplained differences with %s", settings)
                .isEmpty();
        assertThat(known.unused()).as("unused explanations").isEmpty();
    }

    /** The second host is the manager, because the engine of the first host restarts. */
    private static Transcript transcript(OrchestratorDriver orchestrator, List<HostSetting> settings, long seed) {
        VirtualHost worker = hosts.get(1);
        VirtualHost manager = hosts.get(2);
        hosts.all().parallelStream().forEach(orchestrator::start);
        orchestrator.init(manager);
        try {
            orchestrator.join(worker, manager, /* asManager= */ false);
            ScriptRunner script = new ScriptRunner(orchestrator, manager);
            new TaskScenario(script, worker, manager, settings, seed).run();
            script.recordOutput("engine labels", "node inspect --format '{{.Description.Engine.Labels}}' " + worker);
            return script.transcript();
        } finally {
            hosts.all().forEach(orchestrator::leave);
            eventually(
                    "the containers are removed",
                    () -> hosts.all().stream()
                            .allMatch(host ->
                                    host.engine().docker("ps", "-aq").out().isEmpty()));
            worker.engine().docker("volume", "prune", "--all", "--force").expectSuccess();
        }
    }
}
