package org.skep.overlay.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.util.Threads;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.host.HostSystem;

class HostRequirementsTest {

    private final FakeMachine machine = new FakeMachine();

    @Test
    void findsNothingMissing() throws Exception {
        assertThat(missing(OptionalInt.empty())).isEmpty();
        assertThat(missing(OptionalInt.of(4790))).isEmpty();
        assertThat(machine.interfaceIndex("svtrial")).isEmpty();
    }

    @Test
    void namesProgramsAndTheirPackages() throws Exception {
        machine.absent.addAll(List.of("nft", "bridge"));
        assertThat(missing(OptionalInt.empty()))
                .containsExactly("bridge is missing (package iproute2)", "nft is missing (package nftables)");
    }

    @Test
    void requiresRoot() throws Exception {
        assertThat(HostRequirements.findMissing(machine, "ann", OptionalInt.empty()))
                .containsExactly("skepd does not run as root");
    }

    @Test
    void reportsMissingKernelFeatures() throws Exception {
        machine.failingCommands.add("modprobe -n -q br_netfilter");
        machine.bridgeFilter = false;
        machine.failingCommands.add("link add svtrial");
        assertThat(missing(OptionalInt.empty()))
                .containsExactly(
                        "the kernel has no module br_netfilter (package kernel-modules-extra on Red Hat systems)",
                        "the kernel cannot create a VXLAN interface (ip: not permitted)");
    }

    @Test
    void reportsVxlanPortInUse() throws Exception {
        machine.failingCommands.add("ip link set svtrial up");
        assertThat(missing(OptionalInt.of(4789)))
                .containsExactly("UDP port 4789 is in use by another program (find it with \"ss -ulpn\")");
        assertThat(machine.interfaceIndex("svtrial")).isEmpty();
    }

    @Test
    void explainsFailureWithMissingRequirement() {
        HostSupportCheck check = new HostSupportCheck(null, machine, "root");
        SkepException failure =
                SkepException.external(HostSystem.COMMAND_FAILED, "ip: RTNETLINK answers: no", "", null);
        assertThat(check.explain(failure, OptionalInt.of(4789))).isSameAs(failure);
        machine.failingCommands.add("ip link set svtrial up");
        assertThat(check.explain(failure, OptionalInt.of(4789)))
                .hasMessageStartingWith("overlay networks are unavailable on this host: UDP port 4789 is in use");
    }

    @Test
    void reportsRequirementsOnceRuntimeIsKnown() {
        HostSupportCheck check = new HostSupportCheck(null, machine, "root");
        assertThat(check.obstacle()).isEmpty();
        NodeRuntime processes = new NamedRuntime("process");
        check.setRuntime(processes);
        assertThat(check.obstacle()).isEqualTo("the node does not use the Docker runtime");
        check.unsetRuntime(processes);
        assertThat(check.obstacle()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"docker, root, 1", "docker, alice, 0", "process, root, 0"})
    void repeatsTheCheckOnlyIfTheResultCanChange(String runtimeName, String user, int timers) throws Exception {
        machine.absent.add("nft");
        ScheduledThreadPoolExecutor thread = Threads.scheduler("test");
        HostSupportCheck check = new HostSupportCheck(null, machine, user, /* loopbackOnly= */ false, thread);
        NodeRuntime runtime = new NamedRuntime(runtimeName);
        try {
            check.setRuntime(runtime);
            thread.submit(() -> {}).get();
            assertThat(check.obstacle()).isNotEmpty();
            assertThat(thread.getQueue()).hasSize(timers);

            check.unsetRuntime(runtime);
            assertThat(thread.getQueue()).isEmpty();
        } finally {
            check.close();
        }
    }

    private record NamedRuntime(String name) implements NodeRuntime {
        @Override
        public RuntimeDriver driver() {
            throw new AssertionError("not used in this test");
        }
    }

    private List<String> missing(OptionalInt port) throws InterruptedException {
        return HostRequirements.findMissing(machine, "root", port);
    }
}
