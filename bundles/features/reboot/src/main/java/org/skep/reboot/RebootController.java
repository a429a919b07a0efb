package org.skep.reboot;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.Topic;
import org.skep.control.Diagnostics;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.value.GoDuration;
import org.skep.reboot.Reboot.Phase;
import org.skep.reboot.RebootAgent.Question;
import org.skep.reboot.RebootAgent.Status;
import org.skep.rules.volume.DrainRules;
import org.skep.store.Consensus;
import org.skep.store.View;

/** On the leader, takes the nodes of the stored {@link Reboot} through the phases. Each phase can be repeated. */
@Component
public final class RebootController implements Controller {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The time that the orchestrator gets to create the tasks of global services. */
    private static final Duration ACTIVATION_DELAY = Duration.ofSeconds(2);

    private static final String HANDOVER = "the node is handing over the leadership";

    private static final Status NO_RESPONSE = new Status(true, "the node does not respond");

    private final ManagerStore store;
    private final NodeQueries queries;
    private final List<Diagnostics> diagnostics;

    @Activate
    public RebootController(
            @Reference ManagerStore store,
            @Reference NodeQueries queries,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<Diagnostics> diagnostics) {
        this.diagnostics = diagnostics;
        this.store = store;
        this.queries = queries;
    }

    @Override
    public String name() {
        return "reboots";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        Optional<Reboot> stored = Reboot.stored(swarm.localView()).filter(reboot -> !reboot.hasEnded());
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        Reboot reboot = stored.get();
        Reboot next = advance(reboot, swarm.now());
        if (reboot.phase() == Phase.RECOVERING && next.phase() != Phase.RECOVERING && pausesAfterRecovery(reboot)) {
            changeAvailability(reboot, Availability.ACTIVE, Availability.PAUSE);
        }
        if (!next.equals(reboot)) {
            swarm.update(tx -> {
                if (Reboot.stored(tx).equals(stored)) {
                    write(tx, reboot, next);
                }
            });
        }
        return Optional.of(POLL_INTERVAL);
    }

    /** The node has an order exactly during the phase {@code REBOOTING}. */
    private static void write(SwarmTransaction tx, Reboot previous, Reboot next) {
        tx.put(Reboot.TYPE, Reboot.NAME, next);
        Reboot.Step step = previous.step();
        if (next.phase() != Phase.REBOOTING) {
            tx.delete(RebootAgent.ORDER, step.nodeId());
        } else if (previous.phase() != Phase.REBOOTING) {
            Instant expires = next.since().plus(next.plan().timeout());
            tx.put(
                    RebootAgent.ORDER,
                    step.nodeId(),
                    new RebootAgent.Order(
                            next.plan().id(), next.before().orElseThrow().bootId(), expires));
            tx.event("reboot", step.hostname(), Map.of());
        }
    }

    private Reboot advance(Reboot reboot, Instant now) throws InterruptedException {
        if (reboot.phase() == Phase.CANCELLING) {
            restoreAvailability(reboot);
            return reboot.in(Phase.STOPPED, now);
        }
        View view = store.view();
        Optional<Node> node = view.nodes().get(reboot.step().nodeId());
        if (node.isEmpty()) {
            return reboot.fail("the node was removed", now);
        }
        // A node that is already rebooting is brought back first.
        if (reboot.aborted() && reboot.phase().compareTo(Phase.REBOOTING) < 0) {
            return reboot.in(Phase.CANCELLING, now).with("the reboot was aborted");
        }
        boolean draining = reboot.phase() == Phase.DRAINING || reboot.phase() == Phase.STOPPING;
        if (draining && !hasOwnDrain(reboot, node.get().getSpec())) {
            return reboot.fail("the node's availability was changed", now);
        }
        Consensus consensus = store.consensus().orElseThrow();
        NodeReadiness readiness = new NodeReadiness(view, consensus.status(), node.get(), now);
        Optional<String> failure = switch (reboot.phase()) {
            case WAITING -> readiness.startConditions(/* lasting= */ true);
            case DRAINING -> readiness.drainFailure(workingSlots(reboot));
            default -> Optional.empty();
        };
        if (failure.isPresent()) {
            return reboot.fail(failure.get(), now);
        }
        boolean overdue = now.isAfter(reboot.since().plus(reboot.plan().timeout()));
        // No reboot begins late, for example in a swarm that was restored from a backup.
        Reboot next = overdue && reboot.phase().compareTo(Phase.REBOOTING) < 0
                ? reboot
                : runPhase(reboot, readiness, consensus);
        if (overdue && next.phase() == reboot.phase()) {
            String limit = "timed out after " + GoDuration.print(reboot.plan().timeout());
            return reboot.fail(next.message().isEmpty() ? limit : limit + ": " + next.message(), now);
        }
        return next;
    }

    private Reboot runPhase(Reboot reboot, NodeReadiness readiness, Consensus consensus) throws InterruptedException {
        Instant now = readiness.now();
        return switch (reboot.phase()) {
            case WAITING -> {
                Optional<String> problem =
                        safety(reboot, readiness).or(() -> readiness.startConditions(/* lasting= */ false));
                yield problem.isPresent() ? reboot.with(problem.get()) : prepare(reboot, readiness);
            }
            case PREPARING -> {
                changeNode(
                        reboot, spec -> spec.setAvailability(Availability.DRAIN).setKeepVolumes(keepsVolumes(reboot)));
                yield reboot.in(Phase.DRAINING, now);
            }
            case DRAINING ->
                readiness
                        .tasks(false)
                        .or(() -> readiness.services(workingSlots(reboot), true))
                        .or(readiness::volumes)
                        .or(() -> readiness.startConditions(/* lasting= */ false))
                        .or(() -> safety(reboot, readiness))
                        .or(() -> handOver(reboot, consensus))
                        .map(reboot::with)
                        .orElseGet(() -> reboot.in(Phase.STOPPING, now));
            case STOPPING -> {
                // The tasks with data stop last, so that the other tasks can use them while they move.
                changeNode(reboot, spec -> spec.setForceDrain(true));
                yield readiness
                        .tasks(true)
                        .or(() -> safety(reboot, readiness))
                        .or(() -> handOver(reboot, consensus))
                        .map(reboot::with)
                        .orElseGet(() -> reboot.in(Phase.REBOOTING, now));
            }
            case REBOOTING -> awaitReturn(reboot, readiness);
            case ACTIVATING -> activate(reboot).in(Phase.RECOVERING, now);
            case RECOVERING ->
                now.isBefore(reboot.since().plus(ACTIVATION_DELAY)) ? reboot : awaitRecovery(reboot, readiness);
            case CANCELLING, STOPPED, DONE -> reboot;
        };
    }

    private Reboot prepare(Reboot reboot, NodeReadiness readiness) throws InterruptedException {
        Optional<String> missing =
                readiness.images(store.broker(), reboot.plan().moveVolumes());
        if (missing.isPresent()) {
            return reboot.fail(missing.get(), readiness.now());
        }
        Node node = readiness.node();
        boolean servesClients =
                ask(reboot, Question.TRAFFIC_PROBLEM).filter(Status::yes).isEmpty();
        return reboot.in(Phase.PREPARING, readiness.now())
                .with(new Reboot.Before(
                        node.getDescription().getBootId(),
                        node.getSpec().getAvailability().name(),
                        node.getSpec().getForceDrain(),
                        readiness.workingSlots(),
                        servesClients,
                        List.copyOf(errors().keySet())));
    }

    private static Optional<String> safety(Reboot reboot, NodeReadiness readiness) {
        return readiness.connection().or(readiness::upgrade).or(() -> readiness.quorum(reboot.step()));
    }

    private static Optional<String> handOver(Reboot reboot, Consensus consensus) {
        Consensus.Status status = consensus.status();
        if (!status.self().equals(reboot.step().nodeId()) || NodeReadiness.losesQuorum(status, status.self())) {
            return Optional.empty();
        }
        // The request follows the stored message, because a former leader cannot write.
        if (reboot.message().equals(HANDOVER)) {
            consensus.transferLeadership();
        }
        return Optional.of(HANDOVER);
    }

    private Reboot awaitReturn(Reboot reboot, NodeReadiness readiness) throws InterruptedException {
        boolean connected = readiness.connection().isEmpty();
        String bootId = readiness.node().getDescription().getBootId();
        if (bootId.equals(reboot.before().orElseThrow().bootId())) {
            Optional<Status> failed = connected ? ask(reboot, Question.FAILED).filter(Status::yes) : Optional.empty();
            return failed.isPresent()
                    ? reboot.fail(failed.get().reason(), readiness.now())
                    : reboot.with("the node has not returned from a reboot");
        }
        Optional<String> problem = readiness.connection().or(readiness::health);
        if (problem.isPresent()) {
            return reboot.with(problem.get());
        }
        Status unhealthy = ask(reboot, Question.UNHEALTHY).orElse(NO_RESPONSE);
        return unhealthy.yes() ? reboot.with(unhealthy.reason()) : reboot.in(Phase.ACTIVATING, readiness.now());
    }

    private Reboot activate(Reboot reboot) {
        restoreAvailability(reboot);
        if (pausesAfterRecovery(reboot)) {
            changeAvailability(reboot, Availability.PAUSE, Availability.ACTIVE);
        }
        return reboot;
    }

    /** A paused node starts no tasks, so the node is active until its services run again. */
    private static boolean pausesAfterRecovery(Reboot reboot) {
        return reboot.before().orElseThrow().availability().equals(Availability.PAUSE.name())
                && !workingSlots(reboot).isEmpty();
    }

    private void changeAvailability(Reboot reboot, Availability from, Availability to) {
        changeNode(reboot, spec -> spec.setAvailability(spec.getAvailability() == from ? to : spec.getAvailability()));
    }

    private Reboot awaitRecovery(Reboot reboot, NodeReadiness readiness) throws InterruptedException {
        if (reboot.before().orElseThrow().servedClients()) {
            Status problem = ask(reboot, Question.TRAFFIC_PROBLEM).orElse(NO_RESPONSE);
            if (problem.yes()) {
                return reboot.with(problem.reason());
            }
        }
        boolean inactive = readiness.node().getSpec().getAvailability() != Availability.ACTIVE;
        Optional<String> missing = readiness.services(workingSlots(reboot), inactive);
        if (missing.isPresent()) {
            return reboot.with(missing.get());
        }
        return errors().entrySet().stream()
                .filter(error -> !reboot.before().orElseThrow().errors().contains(error.getKey()))
                .findFirst()
                .map(error -> reboot.with("doctor reports a new error: " + error.getKey() + ": " + error.getValue()))
                .orElseGet(() -> reboot.nextStep(readiness.now()));
    }

    private Map<String, String> errors() throws InterruptedException {
        return diagnostics.isEmpty() ? Map.of() : diagnostics.get(0).errors();
    }

    private Optional<Status> ask(Reboot reboot, Question question) throws InterruptedException {
        String nodeId = reboot.step().nodeId();
        RebootAgent.Request request =
                new RebootAgent.Request(question, reboot.plan().id());
        return Optional.ofNullable(queries.send(RebootAgent.QUERY, Map.of(nodeId, request))
                .values()
                .get(nodeId));
    }

    /** {@code node drain} replaces a drain that keeps the volumes. */
    private static boolean hasOwnDrain(Reboot reboot, NodeSpec spec) {
        return spec.getAvailability() == Availability.DRAIN && spec.getKeepVolumes() == keepsVolumes(reboot);
    }

    /** A drain that an admin had started continues to move the volumes. */
    private static boolean keepsVolumes(Reboot reboot) {
        return !reboot.plan().moveVolumes()
                && !reboot.before().orElseThrow().availability().equals(Availability.DRAIN.name());
    }

    private static Map<String, Integer> workingSlots(Reboot reboot) {
        return reboot.before().orElseThrow().workingSlots();
    }

    /** Keeps an availability that an admin has set in the meantime. */
    private void restoreAvailability(Reboot reboot) {
        reboot.before()
                .ifPresent(before -> changeNode(reboot, spec -> {
                    if (hasOwnDrain(reboot, spec.build())) {
                        spec.setAvailability(Availability.valueOf(before.availability()))
                                .setForceDrain(before.forceDrain())
                                .clearKeepVolumes();
                    }
                }));
    }

    private void changeNode(Reboot reboot, Consumer<NodeSpec.Builder> change) {
        store.update(tx -> {
            tx.nodes().get(reboot.step().nodeId()).ifPresent(node -> {
                Node.Builder changed = node.toBuilder();
                change.accept(changed.getSpecBuilder());
                if (!changed.getSpec().equals(node.getSpec())) {
                    DrainRules.retry(tx, node.getId());
                    tx.update(changed.build());
                }
            });
            return null;
        });
    }
}
