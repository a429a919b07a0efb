package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.CpuLoadScenario;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Runs the CPU load scenario for 30 seconds; {@code itests/bench/run load} runs it for ten minutes. Runs alone, because
 * the load would disturb tests that measure time.
 */
@Tag("alone")
@LongTest
class LoadIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(CpuLoadScenario.HOST_COUNT);

    @Test
    void cpuLoadCausesNoElectionOrNodeLoss() {
        hosts.all().forEach(host -> host.skepd().setJvmOptions(""));
        try (CpuLoadScenario load = new CpuLoadScenario(hosts)) {
            CpuLoadScenario.LoadResult result = load.run(Duration.ofSeconds(30));

            System.out.println(result);
            assertThat(result).matches(CpuLoadScenario.LoadResult::isStable);
        }
    }
}
