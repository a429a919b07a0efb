package org.skep.rpc.server;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A gRPC handler registry whose services can change at run time. If several services have the same name, a call goes to
 * the most recently added service. Running calls stay with their service, and a removed service must end its running
 * calls. Thread-safe.
 */
final class DynamicHandlerRegistry extends HandlerRegistry {

    private final Map<String, Deque<ServerServiceDefinition>> services = new ConcurrentHashMap<>();
    private final Map<BindableService, ServerServiceDefinition> definitions = new ConcurrentHashMap<>();
    private volatile Function<String, ServerMethodDefinition<?, ?>> fallback = method -> null;

    /** @param newFallback returns the handler for a method of an unregistered service, or null */
    void setFallback(Function<String, ServerMethodDefinition<?, ?>> newFallback) {
        fallback = newFallback;
    }

    void add(BindableService service) {
        ServerServiceDefinition definition = service.bindService();
        definitions.put(service, definition);
        services.compute(name(definition), (name, registered) -> {
            Deque<ServerServiceDefinition> all = registered == null ? new ArrayDeque<>() : new ArrayDeque<>(registered);
            all.addFirst(definition);
            return all;
        });
    }

    void remove(BindableService service) {
        ServerServiceDefinition definition = definitions.remove(service);
        services.computeIfPresent(name(definition), (name, registered) -> {
            Deque<ServerServiceDefinition> remaining = new ArrayDeque<>(registered);
            remaining.remove(definition);
            return remaining.isEmpty() ? null : remaining;
        });
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String method, String authority) {
        int slash = method.lastIndexOf('/');
        Deque<ServerServiceDefinition> registered = slash < 0 ? null : services.get(method.substring(0, slash));
        return registered == null
                ? fallback.apply(method)
                : registered.getFirst().getMethod(method);
    }

    private static String name(ServerServiceDefinition definition) {
        return definition.getServiceDescriptor().getName();
    }
}
