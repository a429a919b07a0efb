package org.skep.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.check.Check;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.swarm.Swarm;
import org.skep.control.SwarmLifecycle.State;
import org.skep.control.SwarmLifecycle.Status;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestSwarm;

class DoctorTest {

    private static final Finding MISSING = Finding.error("restic is missing", "Backups fail.", "Install it.");

    @TempDir
    Path directory;

    private final TestSwarm swarm = new TestSwarm();
    private final FakeSession session = new FakeSession();
    private final HostChecks checks = new HostChecks();
    private final Set<String> silent = new HashSet<>();
    private String worker;
    private Doctor doctor;

    private record FixedCheck(String name, boolean isUsed, Callable<List<Finding>> findings) implements HostCheck {
        @Override
        public List<Finding> run() throws IOException, InterruptedException {
            try {
                return findings.call();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    @BeforeEach
    void createSwarm() {
        worker = swarm.addNode("worker1");
        createDoctor(swarm.swarm(), true);
    }

    private void createDoctor(Swarm state, boolean manager) {
        String self = swarm.view().nodes().get(0).id();
        Hosts hosts = new Hosts(
                state,
                new FakeNodeQueries(id -> silent.contains(id) ? Optional.empty() : Optional.of(checks)),
                () -> new Status(
                        State.ACTIVE,
                        self,
                        "c",
                        manager,
                        manager,
                        "",
                        "",
                        "",
                        Optional.empty(),
                        List.of(),
                        "manager1",
                        "",
                        ""));
        doctor = new Doctor(
                hosts, new Examination(hosts, checks), new BugReport(hosts, checks, new DaemonLog(directory)));
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private Outcome.Several run(String... words) {
        return (Outcome.Several) CommandRunner.run(doctor, session, words);
    }

    private static List<String> lines(Outcome.Several result) {
        return ((Outcome.Text) result.outcomes().get(0)).lines();
    }

    @Test
    void failsOnlyIfTheSwarmUsesWhatIsBroken() {
        checks.addCheck(new FixedCheck("restic", false, () -> List.of(MISSING)));
        assertThat(run().failures()).isEmpty();
        assertThat(lines(run()))
                .containsExactly(
                        "WARNING [restic] manager1, worker1: restic is missing",
                        "  Effect: Backups fail.",
                        "  Fix:    Install it.",
                        "");

        checks.addCheck(new FixedCheck("used", true, () -> List.of(MISSING)));
        assertThat(run("worker1").failures())
                .extracting(Exception::getMessage)
                .containsExactly("checked 1 node: 1 error, 1 warning");
    }

    @Test
    void silentNodeIsAFinding() {
        silent.add(worker);
        assertThat(lines(run()).get(0)).startsWith("ERROR [node] worker1: ").endsWith("is unreachable");
    }

    @Test
    void checksThisHostWithoutAQuorum() {
        checks.addCheck(new FixedCheck("restic", true, () -> List.of(MISSING)));
        swarm.setManagers(3, 1);
        swarm.loseLeader();

        assertThat(lines(run()))
                .contains(
                        "ERROR [node] worker1: the swarm has no quorum", "ERROR [restic] manager1: restic is missing");
    }

    @Test
    void reportsThatTheSwarmWasNotChecked() {
        Swarm unreadable = (Swarm) Proxy.newProxyInstance(
                Swarm.class.getClassLoader(), new Class<?>[] {Swarm.class}, (proxy, method, arguments) -> {
                    throw SkepException.state("UNAVAILABLE", "no store", "");
                });

        createDoctor(unreadable, true);
        assertThat(lines(run())).contains("ERROR [swarm] swarm: this manager cannot read the state: no store");

        createDoctor(unreadable, false);
        assertThat(lines(run())).contains("WARNING [swarm] swarm: this node is not a manager");
    }

    @Test
    void checksThatFailOrHangAreFindings() throws InterruptedException {
        List<Check> broken = List.of(
                new FixedCheck("fails", true, () -> {
                    throw new IOException("no such file");
                }),
                new FixedCheck("hangs", true, () -> {
                    new CountDownLatch(1).await();
                    return List.of();
                }));

        assertThat(CheckRunner.run(broken, Duration.ofSeconds(1)))
                .extracting(result -> result.finding().problem())
                .containsExactly(
                        "the check failed: java.io.IOException: no such file", "the check did not finish in 1 s");
    }

    @Test
    void onlyAdminsGetAnArchive() {
        session.as(Role.OPERATOR);
        assertThatThrownBy(() -> run("--archive", "-")).hasMessage("doctor --archive needs the role admin");
    }

    @Test
    void reportsAReplacedJavaAndAFullHeap() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("exe"), Path.of("/usr/bin/java (deleted)"));

        assertThat(new JavaCheck("1", link, () -> new JavaCheck.Heap(900, 1000, false)).run())
                .extracting(Finding::problem)
                .containsExactly(
                        "Java was updated or removed after skepd started",
                        "the heap is 90% full after a garbage collection");
        assertThat(new JavaCheck("1", directory, () -> new JavaCheck.Heap(500, 1000, true)).run())
                .isEmpty();
    }

    @Test
    void reportsAHeapThatHasOutgrownTheSerialCollector() throws IOException {
        assertThat(new JavaCheck("1", directory, () -> new JavaCheck.Heap(600, 4096, true)).run())
                .extracting(Finding::problem)
                .containsExactly("the heap has grown to 600 MiB, too much for the serial collector");
    }
}
