package org.skep.reboot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.agent.support.BootId;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Watch;
import org.skep.api.util.ChildProcess;
import org.skep.daemon.RebootCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** On each node, runs the host's reboot command when the leader orders a reboot, and reports the host's status. */
@Component(immediate = true, service = NodeQueryHandler.class)
public final class RebootAgent implements NodeQueryHandler<RebootAgent.Request, RebootAgent.Status> {

    /** The name of an order is the node's ID. */
    static final ResourceType<Order> ORDER =
            ResourceType.of("order", Order.class).deliveredToNodes();

    static final NodeQuery<Request, Status> QUERY = new NodeQuery<>("status", Request.class, Status.class);

    private static final Logger LOG = LoggerFactory.getLogger(RebootAgent.class);
    private static final int MAX_OUTPUT_BYTES = 300;

    /** Higher statuses mean that a signal has ended the command, as the shutdown itself may do. */
    private static final int MAX_FAILURE_STATUS = 127;

    /**
     * @param bootId the boot that is to end, so that the order has no effect after the reboot
     * @param expires limits an order that a node receives late, or from a restored backup
     */
    public record Order(String planId, String bootId, Instant expires) {}

    public enum Question {
        /** Whether the node has the bundle. */
        PRESENT,
        /** Whether the host's package manager requires a reboot. */
        REQUIRED,
        /** Whether the reboot command of the plan has failed. */
        FAILED,
        /** Whether the runtime is unavailable. */
        UNHEALTHY,
        /** Whether the host cannot serve its clients. */
        TRAFFIC_PROBLEM
    }

    public record Request(Question question, String planId) {}

    /** @param reason the error, if the answer is a failure */
    public record Status(boolean yes, String reason) {}

    private record Attempt(String planId, CompletableFuture<String> failure) {}

    private final String nodeId;
    private final String bootId;
    private final RebootCommand command;
    private final NodeRuntime runtime;
    private final InstantSource clock;
    private final Watch watch;
    private final List<HostNetworking> networking = new CopyOnWriteArrayList<>();
    private volatile Attempt attempt = new Attempt("", new CompletableFuture<>());

    @Activate
    public RebootAgent(
            @Reference SwarmMembership membership,
            @Reference RebootCommand command,
            @Reference NodeRuntime runtime,
            @Reference NodeResources resources) {
        this(membership.nodeId(), BootId.read(), command, runtime, resources, InstantSource.system());
    }

    RebootAgent(
            String nodeId,
            String bootId,
            RebootCommand command,
            NodeRuntime runtime,
            NodeResources resources,
            InstantSource clock) {
        this.nodeId = nodeId;
        this.bootId = bootId;
        this.command = command;
        this.runtime = runtime;
        this.clock = clock;
        watch = resources.watch(ORDER, orders -> orders.forEach(this::execute));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addNetworking(HostNetworking provider) {
        networking.add(provider);
    }

    void removeNetworking(HostNetworking provider) {
        networking.remove(provider);
    }

    private void execute(Resource<Order> resource) {
        Order order = resource.value();
        if (resource.name().equals(nodeId)
                && order.bootId().equals(bootId)
                && !order.planId().equals(attempt.planId())) {
            attempt = new Attempt(
                    order.planId(),
                    clock.instant().isBefore(order.expires())
                            ? start()
                            : CompletableFuture.completedFuture("the order had expired by the host's clock"));
        }
    }

    /** The command outlives this component, because the shutdown stops the daemon. */
    private CompletableFuture<String> start() {
        LOG.warn("Rebooting this host for \"node reboot\"");
        try {
            Process process = ChildProcess.start(
                    new ProcessBuilder("sh", "-c", command.line()).redirectOutput(ProcessBuilder.Redirect.DISCARD));
            process.getOutputStream().close();
            return process.onExit().thenApply(RebootAgent::failure);
        } catch (IOException e) {
            return CompletableFuture.completedFuture("cannot run the reboot command: " + IoReasons.of(e));
        }
    }

    private static String failure(Process process) {
        int status = process.exitValue();
        if (status == 0 || status > MAX_FAILURE_STATUS) {
            return "";
        }
        String failure = "the reboot command exited with status " + status;
        try (InputStream errors = process.getErrorStream()) {
            byte[] output = errors.readNBytes(Math.min(errors.available(), MAX_OUTPUT_BYTES));
            String text = new String(output, StandardCharsets.UTF_8)
                    .replaceAll("\\p{Cc}+", " ")
                    .strip();
            return text.isEmpty() ? failure : failure + ": " + text;
        } catch (IOException e) {
            return failure;
        }
    }

    @Override
    public NodeQuery<Request, Status> query() {
        return QUERY;
    }

    @Override
    public Status handle(Request request) throws IOException, InterruptedException {
        return switch (request.question()) {
            case PRESENT -> new Status(true, "");
            case REQUIRED -> new Status(new RebootRequirement(Path.of("/")).exists(), "");
            case FAILED -> {
                Attempt last = attempt;
                String failure =
                        last.planId().equals(request.planId()) ? last.failure().getNow("") : "";
                yield new Status(!failure.isEmpty(), failure);
            }
            case UNHEALTHY -> checkRuntime();
            case TRAFFIC_PROBLEM ->
                networking.stream()
                        .flatMap(provider -> provider.findTrafficProblem().stream())
                        .findFirst()
                        .map(reason -> new Status(true, reason))
                        .orElse(new Status(false, ""));
        };
    }

    /** The node's description ignores a runtime that has been unavailable only since the boot. */
    private Status checkRuntime() {
        try {
            runtime.driver().info();
            return new Status(false, "");
        } catch (SkepException e) {
            return new Status(true, e.getMessage());
        }
    }

    @Deactivate
    void close() {
        watch.close();
    }
}
