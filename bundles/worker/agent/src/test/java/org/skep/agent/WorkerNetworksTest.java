package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.SwarmNetworks.JoinedContainer;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.PublishedPort;
import org.skep.protocol.Annotations;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsMessage.Type;
import org.skep.protocol.Driver;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JoinedContainer.Place;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.network.HostNetwork;
import org.skep.protocol.network.NamedTask;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.reach.PathAnswer;
import org.skep.protocol.reach.PathQuestion;
import org.skep.protocol.reach.ReachRequest;

/** Tests tasks on overlay networks. */
class WorkerNetworksTest extends WorkerTestBase {

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(25);
    private static final Duration DRAIN_DELAY = Duration.ofSeconds(2);

    private final FakeNetworks overlay = new FakeNetworks();

    @BeforeEach
    void connect() {
        overlay.spansSwarm = true;
        eventually("connected", manager::connected);
    }

    @Test
    void waitsUntilTheHostHasAnAddress() {
        overlay();
        manager.assign(on("t1", network("front", false)));
        awaitMessage("t1", "this host has no address on network front yet");
        assertThat(overlay.present).isEmpty();

        manager.sendAssignments(topology(host(network("front", false))));
        await("t1", TaskState.RUNNING);
        assertThat(overlay.connected).containsExactly("t1@front");
        assertThat(host.description("t1").networks())
                .containsExactly(new NetworkConnection("net-front", List.of(), List.of("10.0.1.5/24"), false));
        assertThat(host.description("t1").container().names().servers()).containsExactly("10.0.0.241");
    }

    @Test
    void checksConnectivityToOtherHosts() throws Exception {
        assertThat(checkNetwork().getProblem()).isEqualTo("the node has no network driver overlay");
        overlay();
        assertThat(checkNetwork().getProblem()).isEqualTo("the node is no longer attached to the network");
        manager.sendAssignments(topology(host(network("front", false))));
        eventually("the network is known", () -> !networks.now().networks().isEmpty());
        assertThat(checkNetwork().getProblem()).isEqualTo("network front is not there");
        overlay.present.add("front");
        assertThat(checkNetwork().getPathsList())
                .containsExactly(NetworkPath.newBuilder()
                        .setToNode("node2")
                        .setReached(true)
                        .setMtu(1450)
                        .setRoundTripNanos(7)
                        .setTrouble("no names")
                        .build());
    }

    private PathAnswer checkNetwork() throws Exception {
        FakeManager.Responses ears = manager.request(ReachRequest.newBuilder()
                .setPaths(PathQuestion.newBuilder().setNetworkId("front").setDriver("overlay")));
        ears.end.get(60, TimeUnit.SECONDS);
        return ears.heard.get(0).getPaths();
    }

    @Test
    void reportsStandaloneContainersAtMostOncePerSecond() {
        networks.joined(List.of(container("c1")));
        eventually("the first container is reported", () -> containers().equals(List.of(Set.of("c1"))));
        assertThat(manager.descriptions
                        .get(manager.descriptions.size() - 1)
                        .getNetworking()
                        .getContainers(0)
                        .getNetworksOrThrow("front"))
                .isEqualTo(Place.newBuilder()
                        .setAddress("10.0.1.65/24")
                        .setIpv6Address("fd00:1::f:ffc1/64")
                        .build());
        networks.joined(List.of(container("c1"), container("c2")));
        networks.joined(List.of(container("c2")));
        loop.execute(() -> loop.advance(Duration.ofSeconds(1)));
        eventually("the next container is reported", () -> containers().equals(List.of(Set.of("c1"), Set.of("c2"))));
    }

    private static JoinedContainer container(String id) {
        return new JoinedContainer(
                id,
                "name-" + id,
                "",
                Map.of(
                        "front",
                        new Attachment(Optional.of("10.0.1.65/24"), List.of(), Optional.of("fd00:1::f:ffc1/64"))));
    }

    /** The container IDs in each description that the manager received. */
    private List<Set<String>> containers() {
        return manager.descriptions.stream()
                .map(description -> description.getNetworking().getContainersList().stream()
                        .map(org.skep.protocol.JoinedContainer::getId)
                        .collect(Collectors.toSet()))
                .filter(all -> !all.isEmpty())
                .toList();
    }

    @Test
    void notifiesDriverOfAdoptedTasks() throws Exception {
        overlay();
        manager.sendAssignments(topology(host(network("front", false))));
        manager.assign(on("t1", network("front", false)));
        await("t1", TaskState.RUNNING);
        overlay.connected.clear();

        close();
        renewDrivers();
        // The driver must be registered before the worker adopts the task.
        overlay();
        launch();
        eventually("the driver is notified", () -> overlay.connected.equals(Set.of("t1@front")));
        assertThat(host.starts("t1")).isOne();
        assertThat(networks.now().networks()).containsOnlyKeys("front");
    }

    @Test
    void usesHostPortsForIngressWithoutOverlayDriver() {
        manager.assign(published("t1"));
        awaitMessage("t1", "no network driver overlay");
        loop.advance(Duration.ofSeconds(5));
        await("t1", TaskState.RUNNING);
        assertPublished("t1");
    }

    @Test
    void usesHostPortsForIngressWithProcessRuntime() {
        host.withoutNetworks();
        overlay();
        manager.assign(published("t1"));
        await("t1", TaskState.RUNNING);
        assertPublished("t1");
    }

    @Test
    void rejectsOverlayTaskOnUnsupportedHost() {
        overlay();
        drivers.removeNetworkDriver(overlay, Map.of("skep.driver", "overlay"));
        drivers.addHostNetworking(new HostNetworking() {
            @Override
            public List<String> warnings() {
                return List.of();
            }

            @Override
            public String obstacle() {
                return "nft is missing";
            }
        });
        manager.assign(on("t1", network("front", false)));
        awaitMessage("t1", "no network driver overlay");
        loop.advance(Duration.ofSeconds(5));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr()).isEqualTo("no network driver overlay: nft is missing");

        manager.assign(published("t2"));
        await("t2", TaskState.RUNNING);
        assertPublished("t2");
    }

    private void assertPublished(String taskId) {
        assertThat(host.description(taskId).networks()).isEmpty();
        assertThat(host.description(taskId).ports())
                .containsExactly(new PublishedPort(PublishedPort.Protocol.TCP, 80, 0));
        assertThat(manager.status(taskId).orElseThrow().getPortStatus().getPortsList())
                .singleElement()
                .matches(port -> port.getTargetPort() == 80 && port.getPublishedPort() > 0)
                .matches(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS);
    }

    @Test
    void waitsForPreviouslyRegisteredDriver() {
        overlay();
        drivers.removeNetworkDriver(overlay, Map.of("skep.driver", "overlay"));
        loop.advance(Duration.ofSeconds(5));
        manager.assign(published("t1"));
        awaitMessage("t1", "no network driver overlay");

        manager.sendAssignments(topology(host(network("ingress", true))));
        overlay();
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").networks())
                .containsExactly(new NetworkConnection("net-ingress", List.of(), List.of("10.0.1.5/24"), true));
        assertThat(host.description("t1").ports()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void drainsTaskBeforeStopWhenOthersServe(boolean removed) {
        runServingTask(serving("t2"));
        requestStop(removed);
        assertRunsFor(DRAIN_DELAY.minus(DRAIN_POLL_INTERVAL));

        assertStopsWithin(DRAIN_POLL_INTERVAL);
    }

    @Test
    void stopsLastTaskOfServiceImmediately() {
        runServingTask();
        requestStop(/* removed= */ false);
        await("t1", TaskState.SHUTDOWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopsTaskOnlyAfterAllLocalRulesExcludeIt(boolean removed) {
        runServingTask();
        AtomicReference<Optional<NetworkMap>> rules = new AtomicReference<>(Optional.of(networks.now()));
        AtomicReference<Optional<NetworkMap>> restartedProxy = new AtomicReference<>(Optional.empty());
        networks.follow(() -> {}, rules::get);
        requestStop(removed);
        assertRunsFor(Duration.ofSeconds(5));

        networks.follow(() -> {}, restartedProxy::get);
        rules.set(Optional.of(networks.now()));
        assertRunsFor(Duration.ofSeconds(5));

        restartedProxy.set(Optional.of(networks.now()));
        assertStopsWithin(DRAIN_POLL_INTERVAL);
    }

    @Test
    void waitsForTheMapThatFollowsTheShutdown() {
        runServingTask();
        manager.assign(stopping(on("t1", network("front", false))));
        assertRunsFor(Duration.ofSeconds(5));

        manager.sendAssignments(topology(notServing("t1")));
        eventually("the map has arrived", () -> !networks.mayRouteTo("t1"));
        assertStopsWithin(DRAIN_POLL_INTERVAL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsForOpenRequestsUntilTheLimit(boolean requestsEnd) {
        runServingTask();
        AtomicReference<Duration> limit = new AtomicReference<>(Duration.ofSeconds(20));
        networks.delayStops((service, task) -> task.equals("t1") ? limit.get() : Duration.ZERO);
        requestStop(/* removed= */ false);

        assertRunsFor(Duration.ofSeconds(15));
        eventually(
                "the wait is reported",
                () -> manager.status("t1").orElseThrow().getReason() == TaskStatus.Reason.OPEN_REQUESTS);
        if (requestsEnd) {
            limit.set(Duration.ZERO);
        }
        assertStopsWithin(requestsEnd ? DRAIN_POLL_INTERVAL : Duration.ofSeconds(5));
    }

    @Test
    void waitsForMissingDriverOnlyUntilTheTimeout() {
        runServingTask();
        drivers.removeNetworkDriver(overlay, Map.of("skep.driver", "overlay"));
        requestStop(/* removed= */ false);
        assertRunsFor(Duration.ofSeconds(14));

        assertStopsWithin(Duration.ofSeconds(2));
    }

    private void runServingTask(Assignment.Builder... otherTasks) {
        overlay();
        manager.sendAssignments(topology(otherTasks));
        manager.sendAssignments(topology(host(network("front", false)), serving("t1")));
        manager.assign(on("t1", network("front", false)));
        await("t1", TaskState.RUNNING);
        // The worker's other timers then cannot be mistaken for a timer of the drain.
        loop.advance(Duration.ofMillis(1));
    }

    /** Sends the new map and the task's end in one message, as a manager does. */
    private void requestStop(boolean removed) {
        AssignmentChange.Builder change = AssignmentChange.newBuilder()
                .setAction(removed ? AssignmentAction.REMOVE : AssignmentAction.UPDATE)
                .setAssignment(Assignment.newBuilder().setTask(stopping(on("t1", network("front", false)))));
        manager.sendAssignments(
                topology(notServing("t1")).toBuilder().addChanges(change).build());
    }

    private void assertRunsFor(Duration time) {
        eventually(
                "the drain has started",
                () -> loop.waits().contains(DRAIN_POLL_INTERVAL) || loop.waits().contains(DRAIN_DELAY));
        advanceInSteps(time);
        assertThat(loop.waits()).as("the timer of the drain").contains(DRAIN_POLL_INTERVAL);
        assertThat(host.running("t1")).isTrue();
    }

    private void assertStopsWithin(Duration time) {
        advanceInSteps(time);
        eventually("the task has stopped", () -> !host.running("t1"));
    }

    /** Waits for the loop after each step, because each check of the drain schedules the next check. */
    private void advanceInSteps(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= DRAIN_POLL_INTERVAL.toMillis()) {
            loop.advance(DRAIN_POLL_INTERVAL);
            CompletableFuture.runAsync(() -> {}, loop::execute).join();
        }
    }

    @Test
    void clearsNetworksWhenNodeLeaves() {
        manager.sendAssignments(topology(host(network("front", false))));
        eventually("the network is cached", () -> networks.now().networks().containsKey("front"));
        loop.execute(() -> worker.depart());
        eventually("the cache is empty", () -> networks.now().networks().isEmpty());
        assertThat(networks.now().nodeId()).isEqualTo("node1");
    }

    private void overlay() {
        drivers.addNetworkDriver(overlay, Map.of("skep.driver", "overlay"));
    }

    private void awaitMessage(String taskId, String message) {
        eventually(
                taskId + " says: " + message,
                () -> manager.status(taskId)
                        .filter(status -> status.getMessage().equals(message))
                        .isPresent());
    }

    private static Task on(String id, Network network) {
        return task(id).toBuilder()
                .addNetworks(NetworkAttachment.newBuilder()
                        .setNetwork(network)
                        .addAddresses("10.0.1.5/24")
                        .addAliases("www"))
                .build();
    }

    private static Task published(String id) {
        return on(id, network("ingress", true)).toBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080)))
                .build();
    }

    private static Task stopping(Task task) {
        return task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build();
    }

    private static Network network(String name, boolean ingress) {
        return Network.newBuilder()
                .setId(name)
                .setSpansSwarm(true)
                .setDriverState(Driver.newBuilder().setName("overlay"))
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(name))
                        .setIngress(ingress))
                .build();
    }

    private static Assignment.Builder host(Network network) {
        return Assignment.newBuilder()
                .setNetwork(HostNetwork.newBuilder().setNetwork(network).setAddress("10.0.1.241/24"));
    }

    private static Assignment.Builder serving(String taskId) {
        return Assignment.newBuilder()
                .setNamedTask(
                        NamedTask.newBuilder().setId(taskId).setServiceId("s1").setServing(true));
    }

    private static Assignment.Builder notServing(String taskId) {
        return Assignment.newBuilder()
                .setNamedTask(NamedTask.newBuilder().setId(taskId).setServiceId("s1"));
    }

    private static AssignmentsMessage topology(Assignment.Builder... objects) {
        AssignmentsMessage.Builder message =
                AssignmentsMessage.newBuilder().setType(Type.INCREMENTAL).setNetworksTold(true);
        for (Assignment.Builder object : objects) {
            message.addChanges(AssignmentChange.newBuilder().setAssignment(object));
        }
        return message.build();
    }
}
