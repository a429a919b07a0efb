package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentServiceObjects;
import org.skep.agent.state.TaskStateStore;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeConfig.RuntimeChoice;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.protocol.worker.WorkerTask;

class RuntimeSelectorTest {

    @TempDir
    Path stateDir;

    private final FakeHost engine = new FakeHost();
    private final RuntimeDriver docker = new FakeRuntimeDriver(engine);
    private final RuntimeDriver process = new FakeRuntimeDriver(new FakeHost());
    private final AtomicReference<NodeRuntime> registered = new AtomicReference<>();
    private final Map<RuntimeDriver, ComponentServiceObjects<RuntimeDriver>> services = new IdentityHashMap<>();
    private final Set<RuntimeDriver> instantiated =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    private RuntimeSelector selector;

    @AfterEach
    void close() throws InterruptedException {
        selector.close();
        assertThat(registered.get()).isNull();
    }

    @Test
    void selectsDockerEvenIfEngineStartsLate() {
        engine.down(SkepException.external(RuntimeDriver.UNAVAILABLE, "no engine", "", null));
        open(RuntimeChoice.AUTO);
        add("process", process);
        assertThat(registered.get()).isNull();
        add("docker", docker);
        assertThat(registered.get().driver()).isSameAs(docker);
    }

    @Test
    void selectsProcessRuntimeWhenConfigured() throws Exception {
        open(RuntimeChoice.PROCESS);
        add("docker", docker);
        assertThat(registered.get()).isNull();
        add("process", process);
        assertThat(registered.get().driver()).isSameAs(process);
        assertThat(instantiated).containsExactly(process);

        selector.close();
        open(RuntimeChoice.AUTO);
        add("docker", docker);
        add("process", process);
        assertThat(registered.get().name()).isEqualTo("process");

        selector.close();
        open(RuntimeChoice.DOCKER);
        selector.close();
        open(RuntimeChoice.AUTO);
        add("docker", docker);
        assertThat(registered.get().name()).isEqualTo("docker");
    }

    @ParameterizedTest
    @CsvSource({
        "4f0c6d2f8b1e, '', docker",
        "task1, '', process",
        "task1, 4f0c6d2f8b1e, docker",
        "'', '', docker",
    })
    void infersRuntimeFromTasksOfFirstVersion(String first, String second, String runtime) {
        TaskStateStore state = new TaskStateStore(stateDir, new SwarmMembership("node1", "cluster1"));
        state.save(started("task1", first));
        state.save(started("task2", second));
        open(RuntimeChoice.AUTO);
        add("docker", docker);
        add("process", process);
        assertThat(registered.get().name()).isEqualTo(runtime);
        assertThat(stateDir.resolve("runtime")).hasContent(runtime);
    }

    private static WorkerTask started(String id, String container) {
        WorkerTask.Builder task = WorkerTask.newBuilder();
        task.getTaskBuilder().setId(id).getStatusBuilder().getContainerBuilder().setContainerId(container);
        return task.build();
    }

    @Test
    void removesProcessTasksAfterSwitchToDocker() throws Exception {
        CompletableFuture<Object> retained = new CompletableFuture<>();
        open(RuntimeChoice.AUTO);
        add("process", proxy(RuntimeDriver.class, (method, arguments) -> {
            assertThat(method).isEqualTo("retain");
            retained.complete(arguments[0]);
            return null;
        }));
        assertThat(retained.get(60, TimeUnit.SECONDS)).isEqualTo(Set.of());
        eventually("the process driver is released", instantiated::isEmpty);
    }

    @Test
    void registersRuntimeWhileDriverIsPresent() {
        open(RuntimeChoice.AUTO);
        add("docker", docker);
        add("process", process);
        selector.removeDriver(service(docker), Map.of("skep.driver", "docker"));
        assertThat(registered.get()).isNull();
        RuntimeDriver updated = new FakeRuntimeDriver(engine);
        add("docker", updated);
        assertThat(registered.get().driver()).isSameAs(updated);
    }

    private void open(RuntimeChoice configured) {
        NodeConfig config = new NodeConfig(
                "0.1.0",
                stateDir,
                "host1",
                InetSocketAddress.createUnresolved("127.0.0.1", 8022),
                configured,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
        selector = new RuntimeSelector(context(), config);
    }

    private void add(String name, RuntimeDriver driver) {
        selector.addDriver(service(driver), Map.of("skep.driver", name));
    }

    /** A service that is instantiated on first use. */
    @SuppressWarnings("unchecked")
    private ComponentServiceObjects<RuntimeDriver> service(RuntimeDriver driver) {
        return services.computeIfAbsent(
                driver,
                d -> proxy(ComponentServiceObjects.class, (method, arguments) -> {
                    if (method.equals("equals")) {
                        return services.get(driver) == arguments[0];
                    }
                    if (method.equals("ungetService")) {
                        assertThat(arguments[0]).isSameAs(driver);
                        instantiated.remove(driver);
                        return null;
                    }
                    assertThat(method).isEqualTo("getService");
                    instantiated.add(driver);
                    return driver;
                }));
    }

    /** A bundle context that can register one service. */
    private BundleContext context() {
        ServiceRegistration<?> registration = proxy(ServiceRegistration.class, (method, arguments) -> {
            registered.set(null);
            return null;
        });
        return proxy(BundleContext.class, (method, arguments) -> {
            assertThat(method).isEqualTo("registerService");
            registered.set((NodeRuntime) arguments[1]);
            return registration;
        });
    }

    private interface Handler {
        Object call(String method, Object[] arguments);
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> handler.call(method.getName(), arguments)));
    }
}
