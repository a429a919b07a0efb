package org.skep.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.FAKETIME;
import static org.skep.api.testing.Requirement.STRACE;
import static org.skep.api.testing.Requirement.TUN_DEVICE;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;

/** Tests the virtual hosts that the other tests rely on. */
@LongTest
class HostsIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withDisks(64);

    private final VirtualHost one = hosts.get(1);
    private final VirtualHost two = hosts.get(2);
    private final VirtualHost three = hosts.get(3);

    @AfterEach
    void heal() {
        hosts.heal();
    }

    @Test
    void hostsReachEachOtherUsingHostname() {
        assertThat(one.run("hostname").expectSuccess()).isEqualTo("host1\n");
        assertThat(canReach(one, "host2")).isTrue();
        assertThat(canReach(two, three.address())).isTrue();
    }

    @Test
    void hostsHaveSeparateProcesses() {
        assertThat(one.run("sh", "-c", "set -- /proc/[0-9]*; echo $#").expectSuccess())
                .as("processes of a host: init and the shell")
                .isEqualTo("2\n");
    }

    @Test
    void outboundTrafficIsRejectedImmediately() {
        long begin = System.nanoTime();
        assertThat(one.run("busybox", "nc", "-w", "5", "192.0.2.1", "80").status())
                .isNotZero();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(4));
    }

    @Test
    void canDropTrafficInOneDirection() {
        one.dropTo(two);

        assertThat(canReach(one, two.address())).isFalse();
        assertThat(canReach(one, three.address())).isTrue();

        hosts.heal();
        awaitReachable(one, two);
    }

    @Test
    void partitionCutsBothDirectionsUntilHealed() {
        hosts.partition(List.of(one));

        assertThat(canReach(one, two.address())).isFalse();
        assertThat(canReach(three, one.address())).isFalse();
        assertThat(canReach(two, three.address())).isTrue();

        hosts.heal();
        awaitReachable(three, one);
    }

    @Test
    void canDisconnectAndReconnectHost() {
        two.unplug();
        assertThat(canReach(one, two.address())).isFalse();

        two.plugIn();
        awaitReachable(one, two);
    }

    @Test
    @Requires(TUN_DEVICE)
    void delaysAllPackets() {
        two.delay(Duration.ofMillis(200));
        one.run("busybox", "ping", "-c", "1", two.address());
        Result ping = one.run("busybox", "ping", "-c", "2", "-q", two.address());
        two.delay(Duration.ZERO);

        double average = Double.parseDouble(ping.expectSuccess().replaceAll("(?s).*= [^/]*/([^/]*)/.*", "$1"));
        assertThat(average).isBetween(380.0, 800.0);
        assertThat(canReach(one, two.address())).isTrue();
    }

    @Test
    void diskSurvivesPowerFailure() {
        three.run("sh", "-c", "echo here >" + three.home() + "/state/file; sync")
                .expectSuccess();
        three.powerOff();
        assertThat(canReach(one, three.address())).isFalse();

        three.powerOn();

        awaitReachable(one, three);
        assertThat(three.run("cat", three.home() + "/state/file").expectSuccess())
                .isEqualTo("here\n");
        assertThat(three.state().resolve("file")).hasContent("here");
    }

    @Test
    void fillsTheDisk() {
        three.fillDisk();
        String[] write = {"dd", "if=/dev/zero", "bs=1M", "count=1", "of=" + three.home() + "/state/some"};
        assertThat(three.run(write).status()).isEqualTo(1);

        three.freeDisk();
        three.run(write).expectSuccess();
    }

    @Test
    void generatesHighCpuLoadOnHost() {
        one.startCpuLoad();
        await("the host is busy").atMost(Duration.ofSeconds(20)).until(() -> countBusyProcesses(one) > 0);

        one.stopCpuLoad();
        await("the host is idle")
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(countBusyProcesses(one)).isZero());
    }

    private static long countBusyProcesses(VirtualHost host) {
        return host.run("ps", "-eo", "args").lines().stream()
                .filter(line -> line.startsWith("sh -c while"))
                .count();
    }

    @Test
    @Requires({STRACE, FAKETIME})
    void slowsDiskAndSkewsClockOfSkepd() {
        two.skepd()
                .setClockOffset(Duration.ofHours(1))
                .setSyncDelay(Duration.ofMillis(50))
                .start();

        String last = two.skepd().log().lines().reduce((a, b) -> b).orElseThrow();
        assertThat(Instant.parse(last.split(" ")[0])).isAfter(Instant.now().plusSeconds(3000));

        two.skepd().stop();
        two.skepd().setClockOffset(Duration.ZERO).setSyncDelay(Duration.ZERO);
    }

    @Test
    void freezesAndThawsDaemon() {
        one.skepd().start();
        assertThat(one.skep("version").status()).isZero();

        one.skepd().freeze();
        await("the daemon is suspended")
                .atMost(Duration.ofSeconds(20))
                .until(() -> one.run("sh", "-c", "cat /proc/*/stat | grep -c ' T '")
                        .out()
                        .equals("1\n"));

        one.skepd().thaw();
        assertThat(one.skep("version").status()).isZero();
        one.skepd().kill();
        assertThat(one.skepd().isRunning()).isFalse();
    }

    @Test
    void reportsDiagnosticsOfEveryHost() {
        FailureDiagnostics diagnosis = FailureDiagnostics.startingNow(hosts.all());
        one.skepd().start();
        one.skep("node ls");
        one.skepd().kill();
        two.powerOff();
        String text = diagnosis.text();
        String later = FailureDiagnostics.startingNow(hosts.all()).text();
        two.powerOn();

        assertThat(text)
                .contains("host1 (daemon stopped), last command: node ls: status 1", "host2 (powered off)")
                .containsPattern("host1 \\d{4}-.* is starting, process");
        assertThat(later).doesNotContain("is starting, process");
    }

    /** Retries, because hosts briefly cache a failed ARP lookup. */
    private static void awaitReachable(VirtualHost from, VirtualHost to) {
        await(from + " reaches " + to).atMost(Duration.ofSeconds(10)).until(() -> canReach(from, to.address()));
    }

    private static boolean canReach(VirtualHost from, String to) {
        return from.run("busybox", "ping", "-c", "1", "-W", "1", to).status() == 0;
    }
}
