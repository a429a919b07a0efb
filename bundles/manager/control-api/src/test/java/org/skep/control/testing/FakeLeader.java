package org.skep.control.testing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.status.ServiceTasks;
import org.skep.protocol.Annotations;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Done;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.NetworkList;
import org.skep.protocol.control.NodeList;
import org.skep.protocol.control.Reference;
import org.skep.protocol.control.ServiceList;
import org.skep.protocol.control.TaskList;
import org.skep.protocol.control.VolumeList;

/** Serves the methods of the Control API that a test defines, on the caller's thread. Other methods fail the test. */
public final class FakeLeader extends Channel {

    private Supplier<List<Service>> services = List::of;
    private Supplier<List<Node>> nodes = List::of;
    private final Map<MethodDescriptor<?, ?>, Function<?, ?>> handlers = new ConcurrentHashMap<>();

    /** A streamed response has one chunk. */
    public <Q, A> FakeLeader on(MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        handlers.put(method, handler);
        return this;
    }

    public <Q> FakeLeader onChange(MethodDescriptor<Q, Done> method, Consumer<Q> handler) {
        return on(method, request -> {
            handler.accept(request);
            return Done.getDefaultInstance();
        });
    }

    public FakeLeader services(Supplier<List<Service>> all) {
        services = all;
        on(
                ControlGrpc.getGetServiceMethod(),
                request -> find("service", all.get(), request.getReference(), Service::getId, Names::of));
        return on(
                ControlGrpc.getListServicesMethod(),
                request -> ServiceList.newBuilder()
                        .addAllServices(all.get().stream()
                                .filter(service ->
                                        isInStack(request, service.getSpec().getAnnotations()))
                                .toList())
                        .build());
    }

    public FakeLeader nodes(Supplier<List<Node>> all) {
        nodes = all;
        on(
                ControlGrpc.getGetNodeMethod(),
                request -> find(
                        "node",
                        all.get(),
                        request.getReference(),
                        Node::getId,
                        node -> node.getDescription().getHostname()));
        return on(
                ControlGrpc.getListNodesMethod(),
                request -> NodeList.newBuilder().addAllNodes(all.get()).build());
    }

    public FakeLeader networks(Supplier<List<Network>> all) {
        on(
                ControlGrpc.getGetNetworkMethod(),
                request -> find("network", all.get(), request.getReference(), Network::getId, Names::of));
        return on(
                ControlGrpc.getListNetworksMethod(),
                request -> NetworkList.newBuilder().addAllNetworks(all.get()).build());
    }

    public FakeLeader volumes(Supplier<List<Volume>> all) {
        on(
                ControlGrpc.getGetVolumeMethod(),
                request -> find("volume", all.get(), request.getReference(), Volume::getId, Names::of));
        return on(
                ControlGrpc.getListVolumesMethod(),
                request -> VolumeList.newBuilder().addAllVolumes(all.get()).build());
    }

    public FakeLeader tasks(Supplier<List<Task>> all) {
        BiFunction<Function<Task, String>, Reference, TaskList> select = (key, value) -> TaskList.newBuilder()
                .addAllTasks(all.get().stream()
                        .filter(task -> key.apply(task).equals(value.getReference()))
                        .toList())
                .build();
        on(ControlGrpc.getListTasksOfServiceMethod(), request -> select.apply(Task::getServiceId, request));
        on(ControlGrpc.getListTasksOnNodeMethod(), request -> select.apply(Task::getNodeId, request));
        on(
                ControlGrpc.getGetTaskMethod(),
                request -> find("task", all.get(), request.getReference(), Task::getId, Task::getId));
        return on(
                ControlGrpc.getListTasksMethod(),
                request -> request.getCountsOnly()
                        ? TaskList.newBuilder()
                                .addAllCounts(ServiceTasks.count(
                                        services.get(),
                                        id -> all.get().stream()
                                                .filter(task ->
                                                        task.getServiceId().equals(id) && !PreStartSteps.isStep(task))
                                                .toList(),
                                        nodes.get()))
                                .build()
                        : TaskList.newBuilder()
                                .addAllTasks(all.get().stream()
                                        .filter(task -> isInStack(request, task.getServiceAnnotations()))
                                        .toList())
                                .build());
    }

    private static boolean isInStack(ListRequest request, Annotations annotations) {
        return request.getStack().isEmpty() || request.getStack().equals(Stacks.nameOf(annotations));
    }

    private static <T> T find(
            String kind, List<T> objects, String reference, Function<T, String> id, Function<T, String> name) {
        return objects.stream()
                .filter(object ->
                        id.apply(object).equals(reference) || name.apply(object).equals(reference))
                .findFirst()
                .orElseThrow(() -> SkepException.user("NOT_FOUND", "no such " + kind + ": " + reference, ""));
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        @SuppressWarnings("unchecked") // "on" stores a handler with the types of its method
        Function<Q, A> handler = (Function<Q, A>) handlers.get(method);
        if (handler == null) {
            throw new AssertionError(method.getBareMethodName() + " was not expected");
        }
        return new ClientCall<>() {
            private Listener<A> listener;

            @Override
            public void start(Listener<A> responses, Metadata headers) {
                listener = responses;
            }

            @Override
            public void sendMessage(Q request) {
                try {
                    listener.onMessage(handler.apply(request));
                    listener.onClose(Status.OK, new Metadata());
                } catch (SkepException e) {
                    listener.onClose(Status.UNKNOWN.withCause(e), new Metadata());
                }
            }

            @Override
            public void request(int messages) {}

            @Override
            public void cancel(String message, Throwable cause) {}

            @Override
            public void halfClose() {}
        };
    }

    @Override
    public String authority() {
        return "leader";
    }
}
