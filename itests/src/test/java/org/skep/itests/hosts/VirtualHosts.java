package org.skep.itests.hosts;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.skep.api.testing.Requirement.BUSYBOX;
import static org.skep.api.testing.Requirement.CONNTRACK;
import static org.skep.api.testing.Requirement.CURL;
import static org.skep.api.testing.Requirement.DOCKERD;
import static org.skep.api.testing.Requirement.DOCKERD_28;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;
import static org.skep.api.testing.Requirement.E2FSPROGS;
import static org.skep.api.testing.Requirement.IPROUTE;
import static org.skep.api.testing.Requirement.IPTABLES;
import static org.skep.api.testing.Requirement.MOUNTS;
import static org.skep.api.testing.Requirement.NFTABLES;
import static org.skep.api.testing.Requirement.PROCPS;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;
import org.skep.api.testing.Requirement;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;

/**
 * A JUnit extension that provides virtual hosts on a private network for one test class. Register
 * {@code VirtualHosts.of(3)} in a static field with {@code @RegisterExtension}.
 *
 * <p>The hosts are powered on before the first test, and Skep is not running on them. No process, namespace or mount
 * remains after the tests. If a test fails, the hosts' logs from that test are printed and their files stay in
 * {@code target/work}. The tests are skipped without root or the hosts' programs.
 */
public final class VirtualHosts
        implements ExecutionCondition,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterAllCallback,
                TestExecutionExceptionHandler,
                LifecycleMethodExecutionExceptionHandler {

    private static final String CGROUP_PREFIX = "skep-itests-";

    private final int count;
    private final boolean enginesEnabled;
    private final int diskMebibytes;
    private final List<String> oldEngines;
    private final List<RemoteClient> clients = new ArrayList<>();
    private final List<VirtualHost> hosts = new ArrayList<>();
    private Path home;
    private VirtualNetwork network;
    private FailureDiagnostics diagnostics;
    private boolean failed;
    private int containerdHosts;

    private VirtualHosts(int count, boolean enginesEnabled, int diskMebibytes, List<String> oldEngines) {
        this.oldEngines = oldEngines;
        this.count = count;
        this.enginesEnabled = enginesEnabled;
        this.diskMebibytes = diskMebibytes;
    }

    public static VirtualHosts of(int count) {
        return new VirtualHosts(count, false, 0, List.of());
    }

    /** Gives each host a Docker Engine with the test images. */
    public VirtualHosts withEngines() {
        return new VirtualHosts(count, true, diskMebibytes, oldEngines);
    }

    /** As {@link #withEngines}, plus one host for each of {@link HostEngine#oldVersions}. */
    public VirtualHosts withOldEngines() {
        return new VirtualHosts(count, true, diskMebibytes, HostEngine.oldVersions());
    }

    /** Gives each host a dedicated disk for its state. */
    public VirtualHosts withDisks(int diskMebibytes) {
        return new VirtualHosts(count, enginesEnabled, diskMebibytes, oldEngines);
    }

    /**
     * Makes the engines of the first hosts use the containerd image store, which is the default of Engine 29. Call
     * this method last.
     */
    public VirtualHosts withContainerdStore(int hostCount) {
        containerdHosts = hostCount;
        return this;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isPresent()) {
            return ConditionEvaluationResult.enabled("the class has checked the requirements");
        }
        List<Requirement> required = new ArrayList<>(List.of(MOUNTS, IPROUTE, PROCPS, SSH, CURL, BUSYBOX));
        if (enginesEnabled) {
            required.addAll(
                    List.of(containerdHosts > 0 ? DOCKERD_28 : DOCKERD, DOCKER_CLIENT, IPTABLES, NFTABLES, CONNTRACK));
        }
        if (diskMebibytes > 0) {
            required.add(E2FSPROGS);
        }
        return Requirement.evaluate(required.toArray(Requirement[]::new));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!isNested(context)) {
            start(context.getRequiredTestClass().getSimpleName());
            hosts.forEach(host -> host.skepd().setJvmOptions(SkepdProcess.SHORT_LIVED));
        }
    }

    /** Nested classes share the hosts of their enclosing class. */
    private static boolean isNested(ExtensionContext context) {
        return context.getRequiredTestClass().isMemberClass();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        resetDiagnostics();
    }

    /** Creates the hosts for a program that does not run under JUnit. */
    public void start(String name) {
        removeLeftovers();
        home = Distribution.workDirectory(name);
        network = new VirtualNetwork(home);
        String cgroup = CGROUP_PREFIX + ProcessHandle.current().pid();
        for (int n = 1; n <= count + oldEngines.size(); n++) {
            Path place = home.resolve("host" + n);
            Optional<LoopbackDisk> disk = diskMebibytes > 0
                    ? Optional.of(LoopbackDisk.format(place.resolve("disk"), diskMebibytes))
                    : Optional.empty();
            hosts.add(new VirtualHost(n, place, network, disk, cgroup).powerOn());
        }
        for (int i = 0; i < oldEngines.size(); i++) {
            hosts.get(count + i).engine().prependToPath(oldEngines.get(i));
        }
        if (enginesEnabled) {
            List<VirtualHost> containerd = hosts.subList(0, containerdHosts);
            containerd.forEach(h -> h.engine().useContainerdStore());
            hosts.forEach(h -> h.engine().launch());
            hosts.forEach(h -> h.engine().awaitReady());
            if (!containerd.stream().allMatch(h -> h.engine().hasContainerdStore())) {
                throw new IllegalStateException("the dockerd on the PATH has no containerd image store: use Engine 28");
            }
            HostEngine.loadImages(hosts);
        }
        resetDiagnostics();
    }

    /** Limits the next failure report to log entries from now on. */
    public void resetDiagnostics() {
        diagnostics = FailureDiagnostics.startingNow(hosts);
    }

    /** Removes control groups, which are the only leftovers of a killed test run. */
    private static void removeLeftovers() {
        Path groups = Path.of("/sys/fs/cgroup");
        try (Stream<Path> hierarchies = Stream.concat(Stream.of(groups), Files.list(groups))) {
            hierarchies
                    .map(Path::toFile)
                    .flatMap(h -> Stream.ofNullable(h.list()).flatMap(Stream::of))
                    .filter(name -> name.matches(CGROUP_PREFIX + "\\d+"))
                    .filter(name -> ProcessHandle.of(Long.parseLong(name.substring(CGROUP_PREFIX.length())))
                            .isEmpty())
                    .distinct()
                    .forEach(HostEngine::removeCgroups);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable cause) throws Throwable {
        throw withDiagnostics(context, cause);
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable cause) throws Throwable {
        throw withDiagnostics(context, cause);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable cause) throws Throwable {
        throw withDiagnostics(context, cause);
    }

    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable cause) throws Throwable {
        throw withDiagnostics(context, cause);
    }

    /** Collects diagnostics immediately, before cleanup methods change the state of the hosts. */
    private Throwable withDiagnostics(ExtensionContext context, Throwable cause) {
        if (!(cause instanceof TestAbortedException)) {
            failed = true;
            System.out.print(collectDiagnostics(context.getDisplayName() + " failed: " + cause.getMessage()));
        }
        return cause;
    }

    /** Returns the hosts' logs since {@link #resetDiagnostics}, and also writes them to the hosts' directory. */
    public String collectDiagnostics(String failure) {
        String text = "%s%n%sThe hosts are kept in itests/target/work/%s%n"
                .formatted(failure, diagnostics.text(), home.getFileName());
        try {
            Files.writeString(home.resolve("diagnosis.txt"), text, CREATE, APPEND);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return text;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (network != null && !isNested(context)) {
            close(failed || context.getExecutionException().isPresent());
        }
    }

    public void close(boolean keepFiles) {
        clients.forEach(RemoteClient::close);
        hosts.forEach(VirtualHost::close);
        HostEngine.removeCgroups(CGROUP_PREFIX + ProcessHandle.current().pid());
        network.close();
        if (!keepFiles) {
            ProcessRunner.run(List.of("rm", "-rf", "--one-file-system", home.toString()));
        }
    }

    /** @param number the host's number, starting at 1 */
    public VirtualHost get(int number) {
        return hosts.get(number - 1);
    }

    public List<VirtualHost> all() {
        return List.copyOf(hosts);
    }

    /** Drops all packets between a group of hosts and the other hosts, in both directions. */
    public void partition(List<VirtualHost> group) {
        for (VirtualHost inside : group) {
            for (VirtualHost outside : hosts) {
                if (!group.contains(outside) && inside.isOn() && outside.isOn()) {
                    inside.dropTo(outside);
                    outside.dropTo(inside);
                }
            }
        }
    }

    /** Undoes every partition and every {@link VirtualHost#dropTo}. */
    public void heal() {
        hosts.stream().filter(VirtualHost::isOn).forEach(VirtualHost::clearDrops);
    }

    /** Restores all links, and starts every host, engine and daemon that a test has stopped. */
    public void restoreAll() {
        heal();
        for (VirtualHost host : hosts) {
            if (host.isOn()) {
                host.delay(Duration.ZERO);
                host.plugIn();
            } else {
                host.powerOn();
                if (enginesEnabled) {
                    host.engine().launch();
                    host.engine().awaitReady();
                }
            }
            if (!host.skepd().isRunning()) {
                host.skepd().start();
            }
        }
    }

    /** Wraps a command so that it runs on a computer that is on the network but is not one of the hosts. */
    public List<String> externalCommand(List<String> command) {
        return network.command(command);
    }

    /** Adds a computer behind the hosts' default gateway. It is removed with the hosts. */
    public RemoteClient remoteClient() {
        RemoteClient client = new RemoteClient(home, network, clients.size());
        clients.add(client);
        return client;
    }

    /** Runs a command on a computer that is on the network but is not one of the hosts. */
    public Result runExternally(byte[] input, String... command) {
        return network.run(input, command);
    }
}
