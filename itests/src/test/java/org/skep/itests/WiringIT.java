package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.condition.Condition;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.Roles;
import org.skep.api.testing.FreePort;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Principal;
import org.skep.daemon.Daemon;
import org.skep.daemon.DaemonInstance;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeSpec;

/**
 * The distribution's bundles resolve in a running framework and tolerate restarts of each other. The class is public
 * because the container finds its tests by reflection.
 */
@ExtendWith(FelixExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public class WiringIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Threads of the framework and its bundles, of the JVM, and of the test runner. */
    private static final Pattern FOREIGN_THREADS = Pattern.compile(
            "Felix.*|SCR .*|CM .*|process reaper.*|Common-Cleaner|VirtualThread-unblocker|BundleWatcher.*|awaitility.*");

    @Test
    @Order(1)
    public void everyBundleIsActive(BundleContext context) {
        assertThat(context.getBundles())
                .filteredOn(bundle -> bundle.getHeaders().get(Constants.FRAGMENT_HOST) == null)
                .allSatisfy(bundle ->
                        assertThat(bundle.getState()).as(bundle.toString()).isIn(Bundle.ACTIVE, Bundle.STARTING));
    }

    @Test
    @Order(2)
    public void nodeOutsideSwarmHasNoRole(BundleContext context) throws Exception {
        register(context);

        SwarmLifecycle swarm = service(context, SwarmLifecycle.class);

        assertThat(swarm.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        assertThat(conditions(context)).doesNotContain(Roles.MANAGER, Roles.LEADER, Roles.WORKER);
        assertThatThrownBy(() -> service(context, Control.class)
                        .withDefault(Principal.DAEMON)
                        .services()
                        .list())
                .isInstanceOf(SkepException.class);
    }

    @Test
    @Order(3)
    public void initActivatesManagerComponents(BundleContext context) throws Exception {
        int port = FreePort.next();
        SwarmLifecycle.Addresses loopback = new SwarmLifecycle.Addresses(
                Optional.of("127.0.0.1"), Optional.of("127.0.0.1:" + port), Optional.empty());

        service(context, SwarmLifecycle.class)
                .init(new SwarmLifecycle.Creation(
                        loopback, NodeSpec.Availability.ACTIVE, ClusterSpec.getDefaultInstance(), List.of(), 0, 0));

        assertThat(conditions(context)).contains(Roles.MANAGER, Roles.LEADER, Roles.WORKER);
        assertThat(service(context, Control.class)
                        .withDefault(Principal.DAEMON)
                        .services()
                        .list())
                .isEmpty();
    }

    @Test
    @Order(4)
    public void everyBundleCanBeRestarted(BundleContext context) throws Exception {
        for (Bundle bundle : skepBundles(context)) {
            Set<String> before = components(context);
            bundle.stop();
            bundle.start();
            await("components after a restart of " + bundle.getSymbolicName())
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(components(context)).containsAll(before));
            await("a leader after a restart of " + bundle.getSymbolicName())
                    .atMost(TIMEOUT)
                    .until(() -> conditions(context).contains(Roles.LEADER));
            await("the Control API after a restart of " + bundle.getSymbolicName())
                    .atMost(TIMEOUT)
                    .until(succeeds(() -> service(context, Control.class)
                            .withDefault(Principal.DAEMON)
                            .services()
                            .list()));
        }
    }

    @Test
    @Order(5)
    public void stoppedBundlesLeakNoThreads(BundleContext context) throws Exception {
        List<Bundle> bundles = skepBundles(context);
        for (int i = bundles.size() - 1; i >= 0; i--) {
            bundles.get(i).stop();
        }
        try {
            await("threads of stopped bundles end")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                            .filteredOn(thread -> thread.threadId() > Long.getLong(FelixExtension.FIRST_THREAD))
                            .extracting(Thread::getName)
                            .allMatch(name -> FOREIGN_THREADS.matcher(name).matches()));
        } finally {
            for (Bundle bundle : bundles) {
                bundle.start();
            }
        }
    }

    @Test
    @Order(6)
    public void leaveDeactivatesManagerComponents(BundleContext context) throws Exception {
        await("the node is the leader again")
                .atMost(TIMEOUT)
                .until(() -> conditions(context).contains(Roles.LEADER));

        service(context, SwarmLifecycle.class).leave(true);

        assertThat(conditions(context)).doesNotContain(Roles.MANAGER, Roles.LEADER, Roles.WORKER);
        assertThat(service(context, SwarmLifecycle.class).status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    static void register(BundleContext context) throws IOException {
        Path stateDir = Path.of(System.getProperty(FelixExtension.STATE_DIRECTORY));
        NodeConfig config = new NodeConfig(
                "0-test",
                stateDir,
                "wiring",
                new InetSocketAddress("127.0.0.1", 0),
                NodeConfig.RuntimeChoice.PROCESS,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
        context.registerService(NodeConfig.class, config, null);
        context.registerService(DaemonInstance.class, new DaemonInstance("wiring"), null);
        context.registerService(
                Daemon.class,
                line -> {
                    throw new AssertionError(line);
                },
                null);
    }

    private static List<Bundle> skepBundles(BundleContext context) throws BundleException {
        return Arrays.stream(context.getBundles())
                .filter(b -> b.getSymbolicName().startsWith("org.skep."))
                .filter(b -> b.getHeaders().get("Service-Component") != null)
                .toList();
    }

    static <T> T service(BundleContext context, Class<T> type) {
        ServiceReference<T> reference = await("a service " + type.getName())
                .atMost(TIMEOUT)
                .until(() -> context.getServiceReference(type), r -> r != null);
        return context.getService(reference);
    }

    private static Callable<Boolean> succeeds(Callable<?> call) {
        return () -> {
            try {
                call.call();
                return true;
            } catch (SkepException | NullPointerException | IllegalStateException e) {
                return false;
            }
        };
    }

    private static Set<String> conditions(BundleContext context) throws InvalidSyntaxException {
        return properties(context, Condition.class, Condition.CONDITION_ID);
    }

    /** Returns the names of the components that currently register a service. */
    private static Set<String> components(BundleContext context) throws InvalidSyntaxException {
        return properties(context, null, "component.name");
    }

    private static Set<String> properties(BundleContext context, Class<?> type, String property)
            throws InvalidSyntaxException {
        ServiceReference<?>[] references =
                context.getAllServiceReferences(type == null ? null : type.getName(), "(" + property + "=*)");
        Set<String> values = new TreeSet<>();
        if (references != null) {
            for (ServiceReference<?> reference : references) {
                values.add(String.valueOf(reference.getProperty(property)));
            }
        }
        return values;
    }
}
