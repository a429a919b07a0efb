package org.skep.control.server;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.node.SwarmMembership;
import org.skep.control.access.Permission;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.authz.ContentCheckTransaction;
import org.skep.control.server.authz.DisabledPluginTransaction;
import org.skep.control.server.authz.LimitedTransaction;
import org.skep.control.server.authz.OperatorTransaction;
import org.skep.control.server.authz.StackView;
import org.skep.control.support.ChangeSignal;
import org.skep.control.support.ConsensusTracker;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.StateMemory;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rpc.ProposedId;
import org.skep.rules.placement.DataGuard;
import org.skep.rules.placement.DataGuard.Consent;
import org.skep.rules.placement.MountSearch;
import org.skep.store.Capacity;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Proposer;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Gives long-lived components access to the store, which exists only while this node is a manager. A write waits
 * briefly if this manager is about to become the leader, for example after a start. On a follower, a write fails
 * immediately.
 */
@Component(service = {ManagerStore.class, StateMemory.class})
public final class ManagerStore implements StateMemory {

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    /** An entry without changes advances the index but notifies no watch. */
    private static final long POLL_MILLIS = 50;

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    private final Duration timeout;
    private final ReadBarrier barrier;
    private final ChangeSignal signal = new ChangeSignal();
    private final DynamicReference<SwarmMembership> membership = new DynamicReference<>(signal::signal);
    private final DynamicReference<Store> store = new DynamicReference<>(signal::signal);
    private final DynamicReference<Proposer> proposer = new DynamicReference<>(signal::signal);
    private final DynamicReference<NodeRequestBroker> broker = new DynamicReference<>(() -> {});
    private final ConsensusTracker consensusTracker = new ConsensusTracker(signal::signal);

    public ManagerStore() {
        this(DEFAULT_TIMEOUT);
    }

    ManagerStore(Duration timeout) {
        this.timeout = timeout;
        this.barrier = new ReadBarrier(timeout);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindMembership(SwarmMembership service) {
        membership.bind(service);
    }

    void unbindMembership(SwarmMembership service) {
        membership.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindStore(Store service) {
        store.bind(service);
    }

    void unbindStore(Store service) {
        store.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindProposer(Proposer service) {
        proposer.bind(service);
    }

    public void unbindProposer(Proposer service) {
        proposer.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindConsensus(Consensus service) {
        consensusTracker.bind(service, status -> signal.signal());
    }

    void unbindConsensus(Consensus service) {
        consensusTracker.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindBroker(NodeRequestBroker service) {
        broker.bind(service);
    }

    void unbindBroker(NodeRequestBroker service) {
        broker.unbind(service);
    }

    /** Returns the broker for requests to nodes. Fails with {@code NO_LEADER} on a follower. */
    public NodeRequestBroker broker() {
        return broker.get()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER, "cannot send requests to nodes: the swarm has no leader", "try again"));
    }

    /** Returns the Raft service, if it is running. */
    public Optional<Consensus> consensus() {
        return consensusTracker.get();
    }

    /** The ID of this node. */
    public String nodeId() {
        return membership().nodeId();
    }

    /**
     * Returns the committed state, including all acknowledged changes, as far as the calling user may see it. Fails
     * with {@code NO_LEADER} on a follower.
     */
    public View view() {
        View view = unfilteredView();
        return StackView.of(view, callerScope(view));
    }

    /** Returns the stacks to which the calling user is limited. */
    public static StackScope callerScope(View view) {
        return CallAuthorization.current().map(call -> call.scope(view)).orElse(StackScope.ALL);
    }

    /** Like {@link #view}, with the objects of all stacks. Use this view to find conflicts, and not for a response. */
    public View unfilteredView() {
        membership();
        // Fail if Raft is not running, because a manager that is not a Raft member has a stale copy of the state.
        barrier.await(consensus().orElseThrow(ManagerStore::notLeader));
        View view = findStore().orElseThrow(ManagerStore::notLeader).view();
        CallAuthorization.current().ifPresent(call -> call.check(view));
        return view;
    }

    /** Returns this manager's copy of the state, which may be stale but includes this manager's own writes. */
    public View localView() {
        return awaitStore().view();
    }

    /** Returns this manager's copy of the state once the copy includes the index; empty after a timeout. */
    public Optional<View> awaitIndex(long index) throws InterruptedException {
        Optional<Store> found = findStore();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Store local = found.get();
        long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        Semaphore applied = new Semaphore(0);
        Store.Watch watch = local.watch(EnumSet.allOf(Kind.class), changes -> applied.release());
        try {
            while (local.view().index() < index) {
                if (System.nanoTime() - deadline > 0) {
                    return Optional.empty();
                }
                if (applied.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    applied.drainPermits();
                }
            }
            return Optional.of(local.view());
        } finally {
            watch.close();
        }
    }

    @Override
    public long usedBytes() {
        return findStore().map(found -> found.view().capacity().used()).orElse(0L);
    }

    /** Returns this manager's store without waiting. */
    public Optional<Store> findStore() {
        return store.get();
    }

    /** Waits for this manager's store. Works on a follower too. */
    public Store awaitStore() {
        return await(this::findStore).orElseThrow(ManagerStore::noLeader);
    }

    /**
     * Repeats the lookup until it finds a store.
     *
     * @return empty after the timeout
     */
    private Optional<Store> await(Supplier<Optional<Store>> lookup) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            long seen = signal.count();
            Optional<Store> found = lookup.get();
            if (found.isPresent()) {
                return found;
            }
            membership();
            if (!signal.await(seen, deadline - System.nanoTime(), Long.MAX_VALUE)) {
                return Optional.empty();
            }
        }
    }

    /**
     * Like {@link Store#update}. Inside the transaction, the current call is authorized, and a change that does not fit
     * in the managers' memory is refused.
     */
    public <T> T update(Function<Transaction, T> change) {
        return update(Consent.NONE, change);
    }

    public <T> T update(Consent consent, Function<Transaction, T> change) {
        return authorize(consent, atMostOnce(withinCapacity(change)));
    }

    /** A repeated call must not create its object again, even if another user has removed the object in between. */
    private static <T> Function<Transaction, T> atMostOnce(Function<Transaction, T> change) {
        Optional<String> id = ProposedId.current();
        return tx -> {
            if (id.isPresent() && tx.position().changedRecently(id.get())) {
                throw SkepException.state(
                        ErrorCodes.NAME_CONFLICT, "an earlier attempt has created the object " + id.get(), "");
            }
            return change.apply(tx);
        };
    }

    /** Like {@link #update}, for a change that checks the capacity itself. */
    public <T> T updateWithoutCapacityCheck(Function<Transaction, T> change) {
        return authorize(Consent.NONE, change);
    }

    private <T> T authorize(Consent consent, Function<Transaction, T> change) {
        Optional<CallAuthorization> call = CallAuthorization.current();
        return guard(
                consent,
                UnaryOperator.identity(),
                tx -> change.apply(limited(
                        call,
                        call.map(present -> present.check(tx))
                                .filter(caller -> !caller.has(Permission.HOST_ACCESS))
                                .<Transaction>map(caller -> new OperatorTransaction(
                                        new ContentCheckTransaction(tx),
                                        caller,
                                        call.get().scope(tx)))
                                .orElse(new ContentCheckTransaction(tx)))));
    }

    private static Transaction limited(Optional<CallAuthorization> call, Transaction tx) {
        return call.map(present -> present.scope(tx))
                .filter(StackScope::isLimited)
                .<Transaction>map(scope -> new LimitedTransaction(tx, scope))
                .orElse(tx);
    }

    /** Returns a change that fails if its result does not fit in the managers' memory. */
    public static <T> Function<Transaction, T> withinCapacity(Function<Transaction, T> change) {
        return tx -> {
            Capacity before = tx.capacity();
            T result = change.apply(tx);
            tx.capacity().checkChangeFrom(before);
            return result;
        };
    }

    /**
     * Runs the transaction of a dry run. Skips the host access check, because operators may preview a change that they
     * may not deploy.
     *
     * @param abort receives the result, and must throw an exception, so that nothing is written
     */
    <T> T dryRun(Consent consent, UnaryOperator<T> abort, Function<Transaction, T> change) {
        Optional<CallAuthorization> call = CallAuthorization.current();
        return guard(consent, abort, tx -> {
            call.ifPresent(present -> present.check(tx));
            return change.apply(limited(call, tx));
        });
    }

    private <T> T guard(Consent consent, UnaryOperator<T> finish, Function<Transaction, T> change) {
        Function<Optional<MountSearch>, T> attempt = search -> write(tx -> {
            DataGuard guard = new DataGuard(tx);
            T result = change.apply(guard);
            guard.check(consent, search, () -> StackView.of(tx, callerScope(tx)));
            return finish.apply(result);
        });
        try {
            return attempt.apply(Optional.empty());
        } catch (DataGuard.SearchRequired e) {
            return attempt.apply(
                    Optional.of(new MountSearch(broker(), localView().nodes().all(), e.names, Instant.now()).await()));
        }
    }

    private <T> T write(Function<Transaction, T> change) {
        long deadline = System.nanoTime() + HANDOVER_TIMEOUT.toNanos();
        while (true) {
            Store target = awaitWritableStore();
            try {
                return target.update(tx -> change.apply(new DisabledPluginTransaction(tx)));
            } catch (SkepException e) {
                // Retry NO_LEADER briefly, because the store may be notified of leadership slightly later than this
                // class.
                if (!e.code().equals(ErrorCodes.NO_LEADER) || System.nanoTime() > deadline) {
                    throw e;
                }
                signal.resetTimeout();
                signal.await(signal.count(), RETRY_DELAY.toNanos(), RETRY_DELAY.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SkepException.state(
                        ErrorCodes.INTERRUPTED,
                        "interrupted while the change was being written",
                        "the change may have been applied: inspect the object before you retry");
            }
        }
    }

    /** Fails with {@code NO_LEADER} on a follower, so that only the leader validates requests. */
    public void requireLeader() {
        awaitWritableStore();
    }

    private Store awaitWritableStore() {
        return await(() -> {
                    if (proposer.get().isPresent() && findStore().isPresent()) {
                        return findStore();
                    }
                    membership();
                    if (consensusTracker
                            .status()
                            .filter(status -> !status.leads())
                            .isPresent()) {
                        throw notLeader();
                    }
                    return Optional.empty();
                })
                .orElseThrow(ManagerStore::noLeader);
    }

    /** Fails with {@code NOT_A_MANAGER} if this node is not in a swarm. Some callers only need this check. */
    private SwarmMembership membership() {
        return membership.get().orElseThrow(ManagerStore::notManager);
    }

    public static SkepException notManager() {
        return SkepException.state(
                ErrorCodes.NOT_A_MANAGER, "this node is not a swarm manager", "use \"swarm init\" to make it one");
    }

    static SkepException interrupted() {
        Thread.currentThread().interrupt();
        return SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while waiting for a leader", "");
    }

    static SkepException notLeader() {
        return SkepException.state(
                ErrorCodes.NO_LEADER, "this manager is not the leader of the swarm", "try again in a moment");
    }

    private static SkepException noLeader() {
        return SkepException.state(
                ErrorCodes.NO_LEADER,
                "the swarm has no leader",
                "too few managers are online, or this one is still starting");
    }
}
