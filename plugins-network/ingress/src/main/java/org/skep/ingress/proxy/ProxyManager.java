package org.skep.ingress.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.monitor.DashboardRoute;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.DisableListener;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Watch;
import org.skep.api.util.Threads;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Site;
import org.skep.ingress.text.Texts;
import org.skep.ingress.traffic.NodeTraffic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's HAProxy in line with the routes and the tasks. HAProxy keeps running when this component stops, and
 * stays unchanged after a restart until a manager has sent the current state. One thread does all the work.
 */
@Component(
        service = {HostNetworking.class, Departure.class, DisableListener.class, DashboardRoute.class},
        immediate = true)
public final class ProxyManager implements HostNetworking, Departure, DisableListener, DashboardRoute {

    private static final Logger LOG = LoggerFactory.getLogger(ProxyManager.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final Duration STARTUP_RETRY_DELAY = Duration.ofMillis(250);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final NodeResources resources;
    private final SwarmNetworks networks;
    private final NodeConfig config;
    private final NodeTraffic traffic;
    private final UnansweredRequests unanswered;
    private final LoginChecker logins = new LoginChecker();
    private final String nodeId;
    private final ProxyPlan plan;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private final List<Runnable> subscriptions = new ArrayList<>();
    private final ScheduledExecutorService thread = Threads.scheduler("skep-ingress");

    // The first seven fields are null until the node has received the resources.
    private volatile List<ProxySettings> settings;
    private volatile Map<String, Site> sites;
    private volatile Map<String, HostCertificate> certificates;
    private volatile Map<String, HostCertificate> temporaryCertificates;
    private volatile List<Passwords> passwords;
    private volatile List<Maintenance> maintenance;
    private volatile Map<String, CanarySplit> splits;
    private volatile Optional<String> driverSource = Optional.empty();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    private volatile List<HostNetworking> hostNetworking = List.of();

    private volatile Optional<NetworkMap> appliedMap = Optional.empty();
    private volatile Optional<ClientSignature> clientSignature = Optional.empty();
    private volatile boolean departed;
    private volatile boolean driverRuns;
    private volatile boolean starting = true;
    private volatile Collection<Server> remoteServers = List.of();
    private volatile List<String> warnings = List.of();

    // Only the thread uses these fields.
    private Optional<ProxyFiles> files = Optional.empty();
    private Optional<Haproxy> haproxy = Optional.empty();
    private Optional<ProxyOptions> applied = Optional.empty();
    private StartupWait startupWait = new StartupWait(System::nanoTime);
    private Optional<Future<?>> startupRetry = Optional.empty();
    private boolean failed;
    private boolean lacksLog;
    private Optional<Future<?>> checks = Optional.empty();

    @Activate
    public ProxyManager(
            @Reference NodeResources resources,
            @Reference SwarmNetworks networks,
            @Reference SwarmMembership membership,
            @Reference NodeConfig config,
            @Reference NodeTraffic traffic) {
        this.traffic = traffic;
        unanswered = new UnansweredRequests(traffic);
        this.resources = resources;
        this.networks = networks;
        this.config = config;
        nodeId = membership.nodeId();
        InetSocketAddress dashboard = config.uiAddress();
        String dashboardAddress =
                dashboard.getPort() == 0 ? "" : dashboard.getAddress().getHostAddress() + ":" + dashboard.getPort();
        plan = new ProxyPlan(dashboardAddress, config.publishAddress());
    }

    @Activate
    void start() {
        watch(ProxySettings.TYPE, all -> settings = values(all));
        watch(Site.TYPE, all -> sites = byName(all));
        watch(Passwords.TYPE, all -> passwords = values(all));
        watch(Maintenance.TYPE, all -> maintenance = values(all));
        watch(CanarySplit.TYPE, all -> splits = byName(all));
        watch(HostCertificate.TYPE, all -> certificates = byName(all));
        watch(HostCertificate.TEMPORARY, all -> temporaryCertificates = byName(all));
        SwarmNetworks.Follower follower = networks.follow(this::scheduleUpdate, () -> appliedMap);
        subscriptions.add(follower::close);
    }

    private <T extends Record> void watch(ResourceType<T> type, Consumer<List<Resource<T>>> receiver) {
        Watch watch = resources.watch(type, all -> {
            receiver.accept(all);
            scheduleUpdate();
        });
        subscriptions.add(watch::close);
    }

    private static <T extends Record> List<T> values(List<Resource<T>> all) {
        return all.stream().map(Resource::value).toList();
    }

    private static <T extends Record> Map<String, T> byName(List<Resource<T>> all) {
        return all.stream().collect(Collectors.toMap(Resource::name, Resource::value));
    }

    /** Takes a {@link ServiceReference} and not the service, because getting the service would start the driver. */
    @Reference(
            service = NetworkDriver.class,
            target = "(skep.driver=overlay)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    void bindOverlay(ServiceReference<NetworkDriver> driver) {
        if (driver.getProperty(NetworkDriver.SOURCE_ADDRESS) instanceof String address) {
            driverSource = Optional.of(address);
            driverRuns = true;
        }
        // Do not start the thread before the component is active.
        if (settings != null) {
            scheduleUpdate();
        }
    }

    void unbindOverlay(ServiceReference<NetworkDriver> driver) {
        driverRuns = false;
        // Keep the source address, because overlay networks keep working while their driver is stopped.
    }

    @Deactivate
    void close() throws InterruptedException {
        subscriptions.forEach(Runnable::run);
        thread.shutdown();
        if (!thread.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            thread.shutdownNow();
        }
        logins.close();
    }

    @Override
    public void beforeDisable() throws InterruptedException {
        depart();
    }

    @Override
    public void depart() throws InterruptedException {
        departed = true;
        try {
            thread.submit(this::update).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public List<String> warnings() {
        return warnings;
    }

    @Override
    public Optional<String> findTrafficProblem() {
        Optional<String> problem = starting
                ? Optional.of(NodeProblem.WARNING_PREFIX + "the proxy is starting")
                : warnings.stream().findFirst();
        try {
            return problem.isEmpty() && TcpTargetProbe.allUnreachable(remoteServers)
                    ? Optional.of(NodeProblem.WARNING_PREFIX + "no task on another node is reachable")
                    : problem;
        } catch (IOException e) {
            return Optional.of(NodeProblem.WARNING_PREFIX + "cannot probe the tasks: " + IoReasons.of(e));
        }
    }

    @Override
    public Optional<String> url() {
        Map<String, Site> current = sites;
        return selectedSettings()
                .filter(selected -> current != null)
                .flatMap(selected -> current.values().stream()
                        .filter(site -> site.bindings().get(0).dashboard())
                        .findFirst()
                        .map(site -> "https://" + site.host() + HaproxyConfig.httpsPortSuffix(selected.httpsPort())));
    }

    @Override
    public Optional<String> clientAddress(String header) {
        return clientSignature.flatMap(signature -> signature.verify(header));
    }

    /** Returns the settings, if this node must run the proxy. */
    private Optional<ProxySettings> selectedSettings() {
        List<ProxySettings> received = settings;
        if (received == null || departed) {
            return Optional.empty();
        }
        return received.stream().filter(candidate -> candidate.selects(nodeId)).findFirst();
    }

    private void scheduleUpdate() {
        try {
            if (!updateScheduled.getAndSet(true)) {
                thread.execute(this::update);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Ignoring a change, because the component has stopped", e);
        }
    }

    /** Repeats a failed update, and restarts HAProxy if the process has ended or is outdated. */
    private void check() {
        if (applied.isPresent() && !isCurrent()) {
            LOG.warn("HAProxy has ended, does not respond, or uses a program or library that has been replaced");
            applied = Optional.empty();
        }
        if (failed || lacksLog || applied.isEmpty() && selectedSettings().isPresent()) {
            update();
        }
        if (applied.isPresent()) {
            countUnanswered();
        }
        if (!failed && applied.isEmpty() && selectedSettings().isEmpty()) {
            checks.ifPresent(timer -> timer.cancel(false));
            checks = Optional.empty();
        }
    }

    /** {@link #check} cancels the timer if this node runs no proxy. */
    private void startChecks() {
        if (checks.isEmpty() && !thread.isShutdown()) {
            long interval = CHECK_INTERVAL.toMillis();
            checks = Optional.of(thread.scheduleWithFixedDelay(this::check, interval, interval, TimeUnit.MILLISECONDS));
        }
    }

    private void countUnanswered() {
        try {
            unanswered.poll(haproxy().findRunning().orElseThrow(), plan);
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot read the counters of HAProxy", e);
        }
    }

    private boolean isCurrent() {
        try {
            return haproxy.orElseThrow().isCurrent();
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private boolean isRunning() {
        try {
            return haproxy.orElseThrow().isRunning();
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private void update() {
        updateScheduled.set(false);
        startChecks();
        boolean received = Stream.of(
                        settings, sites, certificates, temporaryCertificates, passwords, maintenance, splits)
                .allMatch(Objects::nonNull);
        if (!departed && !(received && networks.isCurrent())) {
            return;
        }
        startupRetry.ifPresent(retry -> retry.cancel(false));
        startupRetry = Optional.empty();
        NetworkMap map = networks.now();
        try {
            Optional<ProxySettings> selected = selectedSettings();
            report(selected.isPresent() ? serve(selected.get(), map) : stop());
            failed = false;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot update HAProxy", e);
            applied = Optional.empty();
            failed = true;
            report(Optional.of(e instanceof SkepException error ? error.line() : IoReasons.of(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        starting = startupRetry.isPresent();
        // A proxy that is not running routes to no task, and must not delay the shutdown of tasks.
        if (!failed || !isRunning()) {
            appliedMap = Optional.of(map);
        }
    }

    /** Returns a problem that affects only some routes. */
    private Optional<String> serve(ProxySettings selected, NetworkMap map) throws IOException, InterruptedException {
        Map<String, Site> current = sites;
        ProxyInputs.Common common =
                new ProxyInputs.Common(selected, map, sourceAddress(map), splits, passwords, maintenance);
        clientSignature = Optional.of(ClientSignature.of(files()));
        Map<String, HostCertificate> available = new HashMap<>(temporaryCertificates);
        available.putAll(certificates);
        plan.update(new ProxyInputs(common, current, available));
        Optional<String> unreachable = plan.findUnreachableService();
        // The settings exist only together with sites, but their watch may report first.
        boolean complete = !current.isEmpty() && unreachable.isEmpty();
        remoteServers = plan.remoteServers();
        if (!startupWait.isOver(haproxy(), complete, remoteServers)) {
            if (!thread.isShutdown()) {
                startupRetry = Optional.of(
                        thread.schedule(this::scheduleUpdate, STARTUP_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS));
            }
            return Optional.empty();
        }
        ProxyOptions options = plan.options();
        Optional<String> logProblem = traffic.listen(options.logAddress(), files().logToken());
        lacksLog = logProblem.isPresent();
        if (plan.hasChanges() || !applied.equals(Optional.of(options))) {
            if (applied.filter(old -> !old.equals(options)).isPresent()) {
                // New options replace the process, which cannot be polled afterwards.
                countUnanswered();
            }
            haproxy().apply(plan);
            applied = Optional.of(options);
        }
        Optional<String> loginProblem = logins.serve(haproxy(), passwords);
        return unreachable
                .map(service ->
                        "cannot reach the tasks of service " + service + ", because this host has no overlay networks"
                                + (map.encryptsIngress() ? " with WireGuard" : ""))
                .or(() -> loginProblem)
                .or(() -> logProblem);
    }

    private Optional<String> stop() throws IOException {
        startupWait = new StartupWait(System::nanoTime);
        remoteServers = List.of();
        traffic.stopListening();
        logins.close();
        lacksLog = false;
        applied = Optional.empty();
        if (haproxy.isPresent() || TmpfsLocations.isAvailable()) {
            haproxy().stop();
        }
        return Optional.empty();
    }

    /** The map has no key while the driver is stopped or has just started, although the tunnel works. */
    private boolean lacksEncryption(NetworkMap map) throws InterruptedException {
        NetworkMap.Host self = map.hosts().get(map.nodeId());
        if (!map.encryptsIngress()
                || !driverRuns
                || self == null
                || !self.publicKey().isEmpty()) {
            return false;
        }
        for (HostNetworking host : hostNetworking) {
            if (host.canEncrypt()) {
                return false;
            }
        }
        return true;
    }

    /** Saves the address, because the driver may start later than this component after a restart of the daemon. */
    private Optional<String> sourceAddress(NetworkMap map) throws IOException, InterruptedException {
        files().create();
        Path file = files().sourceAddress();
        Optional<String> saved = Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
        Optional<String> current = driverSource;
        if (current.isPresent() && !current.equals(saved)) {
            DurableFile.write(file, current.get().getBytes(StandardCharsets.UTF_8));
        }
        return lacksEncryption(map) ? Optional.empty() : current.or(() -> saved);
    }

    private ProxyFiles files() {
        if (files.isEmpty()) {
            files = Optional.of(ProxyFiles.of(config));
        }
        return files.get();
    }

    private Haproxy haproxy() {
        if (haproxy.isEmpty()) {
            haproxy = Optional.of(new Haproxy(files()));
        }
        return haproxy.get();
    }

    private void report(Optional<String> problem) {
        List<String> current = problem.map(text -> NodeProblem.WARNING_PREFIX + Texts.line(text)).stream()
                .toList();
        if (!current.equals(warnings)) {
            current.forEach(LOG::warn);
            warnings = current;
        }
    }
}
