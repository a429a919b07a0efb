package org.skep.node.split;

import io.grpc.BindableService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.skep.api.SkepException;
import org.skep.api.alert.ConditionSource;
import org.skep.api.util.Threads;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.state.KeptStateFiles;
import org.skep.node.state.NodeRecord;
import org.skep.protocol.generation.KeptState;
import org.skep.rpc.Connections;
import org.skep.store.generation.Generation;
import org.skep.store.generation.GenerationReport;
import org.skep.store.generation.SplitResolver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs this node's {@link SplitResolver}, and serves the resolvers of other nodes. */
public final class SplitMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(SplitMonitor.class);
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Long, because each query of a worker costs the manager a TLS handshake. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final String hostname;
    private final NodeLifecycle lifecycle;
    private final ManagerServices services;
    private final ManagerStepDown stepDown;
    private final GenerationClient client;
    private final GenerationReports reports;
    private final KeptStateConditions conditions = new KeptStateConditions();

    /** Holds a report that another node has passed on. One is enough, because the manager then steps down. */
    private final BlockingQueue<GenerationReport> received = new ArrayBlockingQueue<>(1);

    private final AtomicBoolean recheckRequested = new AtomicBoolean();
    private final Thread thread = Threads.create("skep-split-monitor", this::run);
    private List<ServiceRegistration<?>> registrations = List.of();
    private volatile boolean closed;

    // Confined to the thread.
    private SplitResolver resolver;
    private String resolverNodeId = "";
    private KeptState kept = KeptState.getDefaultInstance();
    private long lastRecheckNanos = System.nanoTime();
    private String lastLoggedError = "";

    public SplitMonitor(
            String hostname,
            NodeLifecycle lifecycle,
            ManagerServices services,
            ManagerStepDown stepDown,
            Supplier<Connections> connections) {
        this.hostname = hostname;
        this.lifecycle = lifecycle;
        this.services = services;
        this.stepDown = stepDown;
        this.client = new GenerationClient(connections);
        this.reports = new GenerationReports(lifecycle.state(), services);
    }

    public void start(BundleContext context) {
        registrations = List.of(
                context.registerService(ConditionSource.class, conditions, null),
                context.registerService(
                        BindableService.class, new GenerationService(reports, conditions, received::offer), null));
        thread.start();
    }

    /** Makes the next round query all managers. A new session can be a session with another side. */
    public void recheck() {
        recheckRequested.set(true);
    }

    /** A forced copy of a running manager would stop all managers of the original swarm. */
    public void requireNoRunningOriginal() throws InterruptedException {
        Optional<NodeRecord> self = lifecycle.state().member();
        Set<Endpoint> addresses = new HashSet<>();
        self.ifPresent(node -> {
            node.managers().forEach(manager -> addresses.add(manager.address()));
            addresses.addAll(node.previousManagers());
            addresses.remove(node.addresses().advertise());
        });
        client.query(addresses, KeptState.getDefaultInstance(), addresses.size())
                .forEach((address, report) -> {
                    // The copy of an only manager contacts no other manager.
                    if (report.managers().size() > 1
                            && report.managers()
                                    .contains(new Manager(self.orElseThrow().nodeId(), address))) {
                        throw SkepException.state(
                                "ORIGINAL_RUNNING",
                                "cannot force a new cluster: this node is a copy of the running manager at " + address
                                        + ", and would stop all managers of that swarm",
                                "stop that manager first; to create a separate swarm, use \"swarm backup\" and \"swarm restore\"");
                    }
                });
    }

    public void close() throws InterruptedException {
        closed = true;
        registrations.forEach(ServiceRegistration::unregister);
        registrations = List.of();
        thread.interrupt();
        thread.join(STOP_TIMEOUT.toMillis());
    }

    private void run() {
        try {
            Duration interval = SHORT_INTERVAL;
            while (!closed) {
                runGuarded(Optional.ofNullable(received.poll(interval.toMillis(), TimeUnit.MILLISECONDS)));
                interval = lifecycle.isManager() && maySplit() ? SHORT_INTERVAL : INTERVAL;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runGuarded(Optional<GenerationReport> passedOn) throws InterruptedException {
        try {
            runRound(passedOn);
            lastLoggedError = "";
        } catch (RuntimeException | Error e) {
            String error = e instanceof SkepException known ? known.line() : e.toString();
            if (!closed && !error.equals(lastLoggedError)) {
                lastLoggedError = error;
                LOG.warn("Cannot check for a split of the swarm, or end the split: {}", error);
            }
        }
    }

    private void runRound(Optional<GenerationReport> passedOn) throws InterruptedException {
        Optional<NodeRecord> member = lifecycle.state().member();
        if (member.isEmpty()) {
            return;
        }
        if (!member.get().nodeId().equals(resolverNodeId)) {
            resolverNodeId = member.get().nodeId();
            resolver = new SplitResolver(new ResolverNode(), lifecycle.knownManagers());
        }
        if (passedOn.isPresent()) {
            resolver.accept(passedOn.get());
        } else {
            KeptState before = kept;
            kept = findKeptState();
            conditions.record(resolverNodeId, kept);
            if (recheckRequested.getAndSet(false) || hasFile(before) || hasFile(kept) || isRecheckDue()) {
                lastRecheckNanos = System.nanoTime();
                resolver.recheck();
            }
            resolver.run();
        }
        if (lifecycle.state().isSteppingDown()) {
            runLocked(stepDown::finish);
        }
    }

    private boolean isRecheckDue() {
        return System.nanoTime() - lastRecheckNanos > RECHECK_INTERVAL.toNanos() || missesManager();
    }

    /** A manager that has never been forced, and reaches all other managers, is not on one side of a split. */
    private boolean maySplit() {
        return services.generation().map(Generation::isForced).orElse(true)
                || lifecycle.state().isSteppingDown()
                || missesManager();
    }

    private boolean missesManager() {
        return services.consensus().stream()
                .flatMap(status -> status.members().stream())
                .anyMatch(manager -> !manager.reachable());
    }

    private static boolean hasFile(KeptState kept) {
        return !kept.getFile().isEmpty();
    }

    private KeptState findKeptState() {
        try {
            return lifecycle.state().keptState().newest().map(this::describe).orElse(KeptState.getDefaultInstance());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KeptState describe(Path backup) {
        Path file = backup.toAbsolutePath();
        Path passphraseFile = KeptStateFiles.passphraseFile(file);
        return KeptState.newBuilder()
                .setHostname(hostname)
                .setFile(file.toString())
                .setPassphraseFile(Files.exists(passphraseFile) ? passphraseFile.toString() : "")
                .build();
    }

    /** A role change holds the lock while no manager responds. A later round then repeats the step. */
    private void runLocked(Runnable step) throws InterruptedException {
        if (lifecycle.membershipLock().tryLock(SHORT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            try {
                if (lifecycle.state().member().isPresent()) {
                    step.run();
                }
            } finally {
                lifecycle.membershipLock().unlock();
            }
        }
    }

    private final class ResolverNode implements SplitResolver.Node {

        @Override
        public Optional<GenerationReport> ownReport() {
            return reports.own();
        }

        @Override
        public Set<Endpoint> previousManagers() {
            return Set.copyOf(
                    lifecycle.state().member().map(NodeRecord::previousManagers).orElse(List.of()));
        }

        @Override
        public Map<Endpoint, GenerationReport> query(Set<Endpoint> managers) throws InterruptedException {
            return client.query(withoutSelf(managers), kept, managers.size());
        }

        @Override
        public void passOn(GenerationReport report, Set<Endpoint> managers) throws InterruptedException {
            client.passOn(report, withoutSelf(managers));
        }

        @Override
        public void stepDown(Generation later) throws InterruptedException {
            if (lifecycle.conditions().isManagerActive()) {
                runLocked(() -> stepDown.stopIfSuperseded(later));
            }
        }

        private Set<Endpoint> withoutSelf(Set<Endpoint> managers) {
            Set<Endpoint> others = new HashSet<>(managers);
            lifecycle
                    .state()
                    .member()
                    .ifPresent(self -> others.remove(self.addresses().advertise()));
            return others;
        }
    }
}
