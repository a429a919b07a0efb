package org.skep.docker.api.engine;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.http.Exchange;
import org.skep.http.client.AnswerHead;
import org.skep.http.client.HttpCall;
import org.skep.protocol.AssignedNetworks;

/** Proxies container and image requests to the Docker Engine that runs this node's tasks. */
@Component(service = EngineAccess.class)
public final class EngineProxy implements EngineAccess {

    private static final String DOCKER = "docker";
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    /** The API version of Skep's own requests. Later versions omit fields of events that older clients require. */
    private static final ApiVersion OWN_REQUESTS = new ApiVersion(1, 51);

    private static final int MAX_EXEC_REQUEST_SIZE = 64 * 1024;

    private static final List<Pattern> INSPECT_REQUESTS = List.of(
            Pattern.compile("GET /(container|image|plugin)s/(.+)/json"),
            Pattern.compile("GET /(network|volume)s/([^/]+)"));
    private static final Set<String> EMPTY_WITHOUT_ENGINE = Set.of("GET /containers/json", "GET /images/json");

    private final DisconnectWatcher disconnectWatcher = new DisconnectWatcher();
    private final EngineConnections connections;
    private final EngineVersionNegotiator versions;
    private final LocalEngineClient localEngine = new LocalEngineClient(() -> this);
    private final ExtraNetworkConnector extraNetworks = new ExtraNetworkConnector(localEngine);
    private final RemoteTaskHandler remoteTasks =
            new RemoteTaskHandler(() -> Optional.ofNullable(this.control), disconnectWatcher);

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile NodeRuntime runtime;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile Control control;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile AssignedNetworks assignedNetworks;

    @Activate
    public EngineProxy(@Reference NodeConfig config) {
        this(EngineAddress.of(config), null, null);
    }

    EngineProxy(EngineAddress address, Control control, NodeRuntime runtime) {
        this.control = control;
        this.runtime = runtime;
        connections = new EngineConnections(address);
        versions = new EngineVersionNegotiator(connections);
    }

    /** Aborts all requests in progress. */
    @Deactivate
    void close() {
        connections.close();
        disconnectWatcher.close();
    }

    @Override
    public void handle(Exchange exchange, String version, String path) throws IOException {
        ApiCall call = toCall(exchange, version, path);
        EngineRequest request = EngineRequest.of(call);
        if (remoteTasks.handleExec(call) || handleOperatorExec(call, request)) {
            return;
        }
        call.principal().require(EnginePermissions.required(request), () -> "\"" + request + "\"");
        if (EnginePermissions.hasPsOptions(request, exchange.rawQuery())) {
            call.principal().require(Permission.EXEC, () -> "\"" + request + "\" with options for ps");
        }
        NetworkIdMapper networkIds = NetworkIdMapper.of(request, localEngine, Optional.ofNullable(assignedNetworks));
        ApiVersion engineVersion;
        HttpCall engineCall;
        try {
            engineVersion = versions().nearest(call.version());
            engineCall = connections.open();
        } catch (SkepException e) {
            handleWithoutEngine(call, request, e);
            return;
        }
        forward(call, request, engineCall, engineVersion, networkIds);
    }

    @Override
    public boolean handleTask(Exchange exchange, String version, String path) throws IOException {
        ApiCall call = toCall(exchange, version, path);
        EngineRequest request = EngineRequest.of(call);
        return remoteTasks.handleExec(call)
                || handleOperatorExec(call, request)
                || (request.method().equals("GET") && remoteTasks.handle(call, new byte[0]));
    }

    private static ApiCall toCall(Exchange exchange, String version, String path) {
        return new ApiCall(
                new DefaultHeadersExchange(exchange, Map.of()), ApiPath.of("/v" + version + path), List.of());
    }

    /**
     * Handles an exec create request from a user who is not an admin. Such users may run commands only in task
     * containers.
     *
     * @return whether a response was sent
     */
    private boolean handleOperatorExec(ApiCall call, EngineRequest request) throws IOException {
        if (!RemoteTaskHandler.isExecCreate(request)) {
            return false;
        }
        call.principal().require(Permission.EXEC, () -> "\"" + request + "\"");
        return !call.principal().has(Permission.MANAGE_ENGINE)
                && remoteTasks.handle(call, call.exchange().body().readNBytes(MAX_EXEC_REQUEST_SIZE));
    }

    private void forward(
            ApiCall call,
            EngineRequest request,
            HttpCall engineCall,
            ApiVersion engineVersion,
            NetworkIdMapper networkIds)
            throws IOException {
        String target = networkIds.toEngineIds(request.forwardedTarget(
                engineVersion, networkIds.toEngineQuery(call.exchange().rawQuery())));
        UnaryOperator<byte[]> rewriteBody = request.toString().equals("POST /containers/create")
                ? body -> adaptCreate(body, call, engineVersion, networkIds)
                : UnaryOperator.identity();
        try (EngineRelay relay = new EngineRelay(call.exchange(), request, engineCall, disconnectWatcher)) {
            boolean lacksVersion52 =
                    engineVersion.isBefore(52) && !call.version().isBefore(52);
            if (lacksVersion52
                    && request.toString().matches("\\w+ /images/(.*get|load)")
                    && target.split("[?&]platform=", -1).length > 2) {
                throw SkepException.user(
                        "ENGINE_TOO_OLD",
                        "the Docker Engine of this node saves and loads only one platform at a time",
                        "use one --platform");
            }
            AnswerHead head;
            try {
                head = relay.sendRequest(target, rewriteBody);
            } catch (IOException e) {
                throw connections.unavailable(e);
            }
            versions.onResponse(head.headers());
            // If the engine does not know the container, it may belong to a task on another node. If an engine before
            // API 1.44 rejects a create request, the cause may be that the request has several networks.
            if (head.status() == NOT_FOUND && remoteTasks.handle(call, relay.sentBody())
                    || head.status() >= BAD_REQUEST
                            && versions.nearest(call.version()).isBefore(44)
                            && extraNetworks.retryCreate(call, relay.sentBody())) {
                return;
            }
            if (SecretVariableMask.appliesTo(request)) {
                relay.relayResponse(head, body -> SecretVariableMask.apply(networkIds.toSwarmIds(body)));
            } else if (lacksVersion52 && request.toString().equals("GET /system/df") && head.status() < BAD_REQUEST) {
                relay.relayResponse(head, DiskUsageAdapter::adapt);
            } else if (networkIds.isEmpty()) {
                relay.relayResponse(head);
            } else {
                relay.relayResponse(head, networkIds::toSwarmIds);
            }
        }
    }

    private byte[] adaptCreate(byte[] body, ApiCall call, ApiVersion engineVersion, NetworkIdMapper networkIds) {
        byte[] adapted = new ContainerCreateAdapter(networkIds, call.version(), engineVersion).adapt(body);
        if (!new MissingNetworkProvider(localEngine, Optional.ofNullable(control)).provideFor(adapted)) {
            return adapted;
        }
        NetworkIdMapper current = NetworkIdMapper.of(EngineRequest.of(call), localEngine, Optional.empty());
        return new ContainerCreateAdapter(current, call.version(), engineVersion).adapt(body);
    }

    private void handleWithoutEngine(ApiCall call, EngineRequest request, SkepException error) throws IOException {
        byte[] body = RemoteTaskHandler.isExecCreate(request)
                ? call.exchange().body().readNBytes(MAX_EXEC_REQUEST_SIZE)
                : new byte[0];
        if (remoteTasks.handle(call, body)) {
            return;
        }
        if (!LocalEngineClient.isNoEngineError(error)) {
            // Report the error instead of an empty list. The unreachable engine's containers may still be running, and
            // a client that received an empty list would recreate them.
            throw error;
        }
        INSPECT_REQUESTS.stream()
                .map(pattern -> pattern.matcher(request.toString()))
                .filter(Matcher::matches)
                .findFirst()
                .ifPresent(matcher -> {
                    // "docker inspect" tries these object types first, and goes on to services only after a 404.
                    throw SkepException.user(
                            ErrorCodes.NOT_FOUND,
                            "no such " + matcher.group(1) + ": " + matcher.group(2),
                            error.getMessage());
                });
        if (!EMPTY_WITHOUT_ENGINE.contains(request.toString())) {
            throw error;
        }
        call.respond(List.of());
    }

    @Override
    public EngineResponse request(String method, String target, byte[] body) {
        ApiVersion version = versions().nearest(OWN_REQUESTS);
        EngineResponse response = connections.request(method, "/v" + version + target, body);
        versions.onResponse(response.headers());
        if (response.status() != BAD_REQUEST || versions.nearest(OWN_REQUESTS).equals(version)) {
            return response;
        }
        // The engine may have been replaced by one that rejects the cached version. Retry with the new version.
        EngineConnections.closeQuietly(response);
        return request(method, target, body);
    }

    private EngineVersionNegotiator versions() {
        NodeRuntime current = runtime;
        if (current != null && !current.name().equals(DOCKER)) {
            throw SkepException.resource(
                    NO_ENGINE,
                    "this node runs its tasks as processes: it has no Docker Engine",
                    "send the request to a node that uses the Docker runtime",
                    null);
        }
        return versions;
    }
}
