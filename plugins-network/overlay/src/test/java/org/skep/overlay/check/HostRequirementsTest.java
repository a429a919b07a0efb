package org.skep.overlay.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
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
                        "the module br_netfilter is not loaded, and modprobe cannot find the module (package"
                                + " kernel-modules-extra on Red Hat systems; for a container, load the module on its host)",
                        "the kernel cannot create a VXLAN interface (ip: not permitted)");
    }

    @ParameterizedTest
    @CsvSource({
        "table ip, module nf_tables",
        "' ct ', module nft_ct",
        "type nat, module nft_nat",
        "masquerade, module nft_masq",
        "numgen, module nft_numgen",
        "fib, module nft_fib_ipv4",
        "reject, module nft_reject_ipv4",
        "zone, option CONFIG_NF_CONNTRACK_ZONES"
    })
    void namesOnlyTheMissingKernelFeature(String rule, String feature) throws Exception {
        setVersions("1.0.6", "6.18.20.1-microsoft-standard-WSL2");
        machine.errorsByInput.put(rule, "Error: Could not process rule: No such file or directory");
        assertThat(missing(OptionalInt.empty())).containsExactly("the kernel has no " + feature);
    }

    @Test
    void namesTheModuleForVxlan() throws Exception {
        machine.errorsByInput.put("type vxlan", "Error: Unknown device type.");
        assertThat(missing(OptionalInt.empty())).containsExactly("the kernel has no module vxlan");
    }

    @Test
    void namesOnlyVersionsThatAreTooOld() throws Exception {
        machine.errorsByInput.put("typeof", "Error: syntax error");
        setVersions("0.9.3", "5.15.0-91-generic");
        assertThat(missing(OptionalInt.empty()))
                .containsExactly("nftables 0.9.3 is too old (0.9.8 or later is required)");
        setVersions("0.9.8", "4.19.0-21-amd64");
        assertThat(missing(OptionalInt.empty())).containsExactly("Linux 4.19.0 is too old (5.4 or later is required)");
    }

    @Test
    void namesNoModuleForAMissingPrivilege() throws Exception {
        setVersions("1.0.6", "5.4.0-1");
        machine.errorsByInput.put("table ip", "Operation not permitted");
        assertThat(missing(OptionalInt.empty()))
                .containsExactly("nftables rejects the required rules (nft: Operation not permitted)");
    }

    private void setVersions(String nftables, String linux) {
        machine.setOutput("nft --version", "nftables v" + nftables + " (Name #5)");
        machine.settings.put(Path.of("/proc/sys/kernel/osrelease"), linux);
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
