package org.skep.docker.api;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.network.ContainerNetworks;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.KnownManagers;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.ErrorResponse;
import org.skep.docker.api.http.LimitedEngineAccess;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.swarm.BuilderVersionCache;
import org.skep.docker.api.swarm.EventEndpoints;
import org.skep.docker.api.swarm.LogEndpoints;
import org.skep.docker.api.swarm.ManagerRoleGuard;
import org.skep.docker.api.swarm.NetworkAttachmentEndpoints;
import org.skep.docker.api.swarm.NetworkEndpoints;
import org.skep.docker.api.swarm.NodeEndpoints;
import org.skep.docker.api.swarm.RegistryEndpoints;
import org.skep.docker.api.swarm.SecretAndConfigEndpoints;
import org.skep.docker.api.swarm.ServiceEndpoints;
import org.skep.docker.api.swarm.SwarmEndpoints;
import org.skep.docker.api.swarm.SwarmImageEndpoints;
import org.skep.docker.api.swarm.SystemEndpoints;
import org.skep.docker.api.swarm.TaskEndpoints;
import org.skep.docker.api.swarm.VolumeEndpoints;
import org.skep.http.Exchange;
import org.skep.http.HttpHandler;
import org.skep.protocol.AssignedNetworks;
import org.skep.shell.budget.MemoryBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the Docker Engine API. Handles swarm endpoints itself and proxies the others to this node's engine. */
@Component(service = HttpHandler.class, property = HttpHandler.PATH + "=/")
public final class DockerApi implements HttpHandler {

    private static final Logger LOG = LoggerFactory.getLogger(DockerApi.class);

    /** First path segments of the requests that go to the engine when no route matches. */
    private static final Set<String> ENGINE_PATHS = Set.of(
            "build",
            "commit",
            "containers",
            "exec",
            "grpc",
            "images",
            "networks",
            "plugins",
            "session",
            "system",
            "volumes");

    private final DisconnectWatcher disconnectWatcher = new DisconnectWatcher();
    private final ApiRouter routes = new ApiRouter();
    private final LocalEngineClient engine = new LocalEngineClient(this::engineOfCaller);
    private final Control control;
    private final MemoryBudget budget;
    private final Map<String, String> headers;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile EngineAccess engineAccess;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ContainerNetworks containerNetworks;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ImagePusher imagePusher;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmRegistry swarmRegistry;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile AssignedNetworks assignedNetworks;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile KnownManagers knownManagers;

    @Activate
    public DockerApi(
            @Reference Control control,
            @Reference SwarmLifecycle swarm,
            @Reference NodeConfig config,
            @Reference MemoryBudget budget) {
        this.control = control;
        this.budget = budget;
        headers = Map.of(
                "Api-Version",
                ApiVersion.NEWEST.toString(),
                "Ostype",
                "linux",
                "Server",
                "Skep/" + config.version() + " (linux)");
        ReadHandlers reads = new ReadHandlers(budget);
        ManagerRoleGuard managerCheck = new ManagerRoleGuard(swarm);
        new SystemEndpoints(
                        control,
                        swarm,
                        config,
                        engine,
                        new BuilderVersionCache(engine, disconnectWatcher),
                        () -> Optional.ofNullable(this.knownManagers)
                                .map(KnownManagers::all)
                                .orElse(List.of()),
                        reads)
                .register(routes);
        new SwarmEndpoints(control, swarm).register(routes);
        new NodeEndpoints(control, reads).register(routes);
        new ServiceEndpoints(control, engine, reads).register(routes);
        new TaskEndpoints(control, reads).register(routes);
        new SecretAndConfigEndpoints(control, reads).register(routes);
        NetworkEndpoints networks = new NetworkEndpoints(
                control,
                managerCheck,
                engine,
                () -> this.containerNetworks,
                () -> Optional.ofNullable(this.assignedNetworks),
                reads);
        networks.register(routes);
        new NetworkAttachmentEndpoints(networks).register(routes);
        new VolumeEndpoints(control, managerCheck, engine, reads).register(routes);
        new LogEndpoints(control, disconnectWatcher).register(routes);
        new EventEndpoints(control, swarm, engine, disconnectWatcher).register(routes);
        new RegistryEndpoints(engine).register(routes);
        new SwarmImageEndpoints(engine, () -> this.imagePusher, () -> this.swarmRegistry, disconnectWatcher)
                .register(routes);
    }

    DockerApi(
            Control control, SwarmLifecycle swarm, NodeConfig config, MemoryBudget budget, EngineAccess engineAccess) {
        this(control, swarm, config, budget);
        this.engineAccess = engineAccess;
    }

    private EngineAccess engineOfCaller() {
        StackScope scope = control.scope();
        return scope.isLimited() ? new LimitedEngineAccess(engineAccess, scope) : engineAccess;
    }

    @Deactivate
    void close() {
        disconnectWatcher.close();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        DefaultHeadersExchange wrapped = new DefaultHeadersExchange(exchange, headers);
        try (MemoryBudget.Reservation memory = budget.open()) {
            wrapped.principal().<Void, IOException>run(() -> {
                wrapped.limitTo(control.scope());
                dispatch(wrapped);
                return null;
            });
        } catch (SkepException e) {
            sendError(wrapped, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            sendError(wrapped, SkepException.resource("STOPPING", "the daemon is stopping", "", e));
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", exchange.method(), exchange.path(), e);
            sendError(
                    wrapped,
                    new SkepException(ErrorKind.INTERNAL, "INTERNAL", "internal error: see the daemon's log", "", e));
        }
    }

    private void dispatch(DefaultHeadersExchange exchange) throws IOException, InterruptedException {
        ApiPath target = ApiPath.of(exchange.path());
        if (!routes.dispatch(exchange, target)) {
            if (!ENGINE_PATHS.contains(target.segments().get(0))) {
                throw ErrorResponse.pageNotFound();
            }
            engine.proxy(new ApiCall(exchange, target, target.segments()));
        }
    }

    /** If the response has already started, the error cannot be sent, so the connection is aborted. */
    private static void sendError(DefaultHeadersExchange exchange, SkepException error) throws IOException {
        if (exchange.responseStarted()) {
            throw new IOException(error.line(), error);
        }
        ErrorResponse response = ErrorResponse.of(error);
        Map<String, String> headers = new TreeMap<>(Map.of("Content-Type", response.contentType()));
        if (error.code().equals(ErrorCodes.NO_LEADER)) {
            headers.put("Retry-After", "1");
        }
        exchange.answer(response.status(), headers, response.body());
    }
}
