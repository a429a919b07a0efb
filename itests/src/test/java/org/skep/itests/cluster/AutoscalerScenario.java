package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** Installs the example autoscaler on a running swarm, and lets a service grow and shrink with its CPU usage. */
final class AutoscalerScenario {

    private static final Path JAR =
            Distribution.sources().resolve("examples/autoscaler/target/org.example.autoscaler-1.0.0.jar");

    private static final String SERVICE = "autoscaled";
    private static final String IDLE_COMMAND = "sleep 90051";

    private AutoscalerScenario() {}

    /** Requires managers with the process runtime. Removes the service and the plug-in at the end. */
    static void run(VirtualHosts hosts, SwarmFixture swarm) throws Exception {
        swarm.awaitHealthy();
        swarm.skep("plugin install --name autoscaler " + JAR);
        // The long window prevents scaling down if a busy task gets no CPU time for a moment.
        set(swarm, "interval=1s window=1h");
        SwarmFixture.eventually("the flag exists", () -> hasFlag(swarm));

        // Tasks are busy while this file exists, and then use no CPU time at all.
        Path load = Files.createFile(hosts.get(1).home().resolve("autoscaler-load"));
        try {
            // The target is 0.25% of a CPU, which a busy task exceeds even on an overloaded machine.
            swarm.skep("service create -d --name " + SERVICE + " --reserve-cpu 0.005 --autoscale min=1,max=3,cpu=50"
                    + " any sh -c 'while [ -e " + load + " ]; do :; done; exec " + IDLE_COMMAND + "'");
            awaitExplanation(swarm, "to 3 at");
        } finally {
            Files.delete(load);
        }
        swarm.awaitRunning(SERVICE, 3);

        set(swarm, "window=2s");
        awaitExplanation(swarm, "to 1 at");
        swarm.awaitRunning(SERVICE, 1);
        assertThat(swarm.skep("service history --format '{{.Revision}}' " + SERVICE)
                        .lines())
                .as("scaling adds no revisions")
                .hasSize(1);

        swarm.skep("service rm " + SERVICE);
        set(swarm, "--reset interval --reset window");
        swarm.skep("plugin rm autoscaler");
        SwarmFixture.eventually("the flag is removed", () -> !hasFlag(swarm));
        SwarmFixture.eventually(
                "all tasks have ended",
                () -> swarm.managers().stream().allMatch(host -> SwarmFixture.countProcesses(host, IDLE_COMMAND) == 0));
        swarm.awaitHealthy();
    }

    /** Waits until the leader has the plug-in's settings, and changes the settings. */
    private static void set(SwarmFixture swarm, String arguments) {
        SwarmFixture.eventually("the settings are changed", () -> {
            swarm.skep("plugin set autoscaler " + arguments);
            return true;
        });
    }

    private static boolean hasFlag(SwarmFixture swarm) {
        return swarm.skep("service create --help").contains("--autoscale");
    }

    private static void awaitExplanation(SwarmFixture swarm, String text) {
        SwarmFixture.eventually("the autoscaler reports a change", () -> {
            assertThat(swarm.skep("service explain --format '{{.Why}}' " + SERVICE))
                    .contains(text);
            return true;
        });
    }
}
