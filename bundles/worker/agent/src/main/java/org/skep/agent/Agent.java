package org.skep.agent;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.plugin.NodeResourceCache;
import org.skep.agent.plugin.PluginReconciler;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.secret.UnswappedMount;
import org.skep.agent.session.NodeDescriber;
import org.skep.agent.session.SessionUpdateForwarder;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.upgrade.VersionReconciler;
import org.skep.api.SkepException;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.ApiCertificates;
import org.skep.daemon.DriverUsageSource;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.LocalUserListener;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.NodeFacts;
import org.skep.daemon.RoleChangeError;
import org.skep.daemon.SkepVersions;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.session.Dispatcher;
import org.skep.store.loop.Loop;
import org.skep.store.loop.ThreadLoops;

/**
 * The component that runs this node's {@link Worker} while the node is in a swarm. Deactivation leaves tasks running,
 * because the daemon may only be restarting. A node that leaves its swarm first calls {@link #depart}, which removes
 * the tasks.
 */
@Component(
        service = {Departure.class, DriverUsageSource.class, LocalUserListener.class},
        immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.worker)")
public final class Agent implements Departure, DriverUsageSource, LocalUserListener {

    /**
     * The time limit for removing all tasks when the node leaves its swarm. The limit exceeds any reasonable stop grace
     * period, and keeps a hung engine from blocking the node indefinitely.
     */
    private static final long LEAVE_TIMEOUT_SECONDS = 60;

    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Loop loop = new ThreadLoops().open("agent");

    /**
     * Holds back calls to the worker until activation. OSGi binds references before activation, but the worker must
     * start before it receives the bound services.
     */
    private final DeferredExecutor deferredLoop = new DeferredExecutor(loop::execute);

    private final ExecutorService blockingExecutor = blockingExecutor();
    private final SessionUpdateForwarder sessionUpdates = new SessionUpdateForwarder();
    private final PluginReconciler plugins = new PluginReconciler(loop, blockingExecutor);
    private final AtomicReference<SwarmBundles> pluginInstaller = new AtomicReference<>();
    private final List<NodeRequestProvider> requestProviders = new CopyOnWriteArrayList<>();
    private final VersionReconciler upgrades;
    private final NodeDescriber describer;
    private final Worker worker;
    private final DriverRegistry drivers;
    private final NodeResourceCache resources;
    private Runnable removeDriverListener;
    private final AtomicReference<NodeCredentials.Follower> credentialsSubscription = new AtomicReference<>(() -> {});

    @Activate
    public Agent(
            @Reference NodeConfig config,
            @Reference SwarmMembership membership,
            @Reference DriverRegistry drivers,
            @Reference NetworkMapCache networks,
            @Reference NodeResourceCache resources) {
        this.resources = resources;
        this.drivers = drivers;
        upgrades = new VersionReconciler(config.version(), loop, blockingExecutor);
        describer = new NodeDescriber(
                config, drivers, networks::containers, TmpfsLocations::isAvailable, plugins::state, upgrades::state);
        worker = new Worker(
                config.stateDir(),
                new SecretsDirectory(TmpfsLocations::find, membership.nodeId(), UnswappedMount.ofHost()),
                membership,
                drivers,
                networks,
                describer,
                plugins,
                resources,
                upgrades,
                requestProviders,
                loop,
                blockingExecutor,
                Clock.systemUTC(),
                () -> ThreadLocalRandom.current().nextDouble(),
                sessionUpdates::onMessage);
        deferredLoop.execute(worker::start);
    }

    @Activate
    void start() {
        removeDriverListener = drivers.onChange(() -> deferredLoop.execute(worker::driversChanged));
        deferredLoop.start();
    }

    /**
     * Binds the highest-ranked dispatcher. On the leader, that is the dispatcher in this JVM instead of the gRPC
     * client.
     */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setDispatcher(Dispatcher dispatcher) {
        deferredLoop.execute(() -> worker.setDispatcher(Optional.of(dispatcher)));
    }

    void unsetDispatcher(Dispatcher dispatcher) {
        deferredLoop.execute(() -> worker.unsetDispatcher(dispatcher));
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setManagers(KnownManagers managers) {
        sessionUpdates.set(managers);
    }

    void unsetManagers(KnownManagers managers) {
        sessionUpdates.unset(managers);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setFacts(NodeFacts sessionUpdateListener) {
        sessionUpdates.set(sessionUpdateListener);
    }

    void unsetFacts(NodeFacts sessionUpdateListener) {
        sessionUpdates.unset(sessionUpdateListener);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setCredentials(NodeCredentials credentials) {
        describer.set(credentials);
        deferredLoop.execute(worker::updateDescription);
        NodeCredentials.Follower subscription =
                credentials.follow(() -> deferredLoop.execute(worker::updateDescription));
        credentialsSubscription.getAndSet(subscription).close();
    }

    void unsetCredentials(NodeCredentials credentials) {
        if (describer.unset(credentials)) {
            credentialsSubscription.getAndSet(() -> {}).close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setAddresses(NodeAddresses addresses) {
        describer.set(addresses);
        deferredLoop.execute(worker::updateDescription);
    }

    void unsetAddresses(NodeAddresses addresses) {
        describer.unset(addresses);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setRoleChangeError(RoleChangeError error) {
        describer.set(error);
        deferredLoop.execute(worker::updateDescription);
    }

    void unsetRoleChangeError(RoleChangeError error) {
        describer.unset(error);
        deferredLoop.execute(worker::updateDescription);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setBundles(SwarmBundles installer) {
        pluginInstaller.set(installer);
        deferredLoop.execute(() -> plugins.setBundles(Optional.of(installer)));
    }

    void unsetBundles(SwarmBundles installer) {
        if (pluginInstaller.compareAndSet(installer, null)) {
            deferredLoop.execute(() -> plugins.setBundles(Optional.empty()));
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setVersions(SkepVersions versions) {
        deferredLoop.execute(() -> upgrades.setVersions(Optional.of(versions)));
        deferredLoop.execute(worker::updateDescription);
    }

    void unsetVersions(SkepVersions versions) {
        deferredLoop.execute(() -> upgrades.setVersions(Optional.empty()));
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setApiCertificates(ApiCertificates certificates) {
        deferredLoop.execute(() -> worker.setApiCertificates(Optional.of(certificates)));
    }

    void unsetApiCertificates(ApiCertificates certificates) {
        deferredLoop.execute(() -> worker.setApiCertificates(Optional.empty()));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addRequestProvider(NodeRequestProvider provider) {
        requestProviders.add(provider);
    }

    void removeRequestProvider(NodeRequestProvider provider) {
        requestProviders.remove(provider);
    }

    @Override
    public List<String> services(SwarmBundles.Drivers names) {
        // The loop drops this call if the agent is stopping.
        return CompletableFuture.supplyAsync(() -> worker.servicesUsing(names), deferredLoop::execute)
                .completeOnTimeout(List.of(), CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void depart() throws InterruptedException {
        try {
            removeAllTasks();
        } finally {
            resources.clear();
            // Remove plug-ins last, because the tasks may need them to shut down.
            SwarmBundles installer = pluginInstaller.get();
            if (installer != null) {
                PluginReconciler.removeAll(installer);
            }
        }
    }

    private void removeAllTasks() throws InterruptedException {
        CompletableFuture<List<String>> allRemoved = new CompletableFuture<>();
        deferredLoop.execute(() -> worker.depart().thenAccept(allRemoved::complete));
        try {
            List<String> leftovers = allRemoved.get(LEAVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (!leftovers.isEmpty()) {
                throw tasksLeftBehind(String.join("; ", leftovers), null);
            }
        } catch (TimeoutException | ExecutionException e) {
            deferredLoop.execute(worker::deleteAllSecrets);
            throw tasksLeftBehind("some tasks did not stop in " + LEAVE_TIMEOUT_SECONDS + " s", e);
        }
    }

    private static SkepException tasksLeftBehind(String message, Exception cause) {
        return SkepException.resource(
                "TASKS_LEFT_BEHIND",
                message,
                "check the runtime for leftover containers or processes, and remove them",
                cause);
    }

    @Deactivate
    void close() throws InterruptedException {
        removeDriverListener.run();
        credentialsSubscription.get().close();
        CompletableFuture<Void> done = new CompletableFuture<>();
        deferredLoop.execute(() -> {
            worker.close();
            done.complete(null);
        });
        try {
            done.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new IllegalStateException("the agent did not release its tasks in time", e);
        } finally {
            loop.shutdown(Duration.ofSeconds(CLOSE_TIMEOUT_SECONDS));
            blockingExecutor.shutdownNow();
        }
        blockingExecutor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Creates threads only for blocking operations, so a running task needs no thread. */
    private static ExecutorService blockingExecutor() {
        AtomicInteger threadNumber = new AtomicInteger();
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
            Thread thread = new Thread(task, "agent-worker-" + threadNumber.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public void localUsersChanged() {
        deferredLoop.execute(worker::updateDescription);
    }
}
