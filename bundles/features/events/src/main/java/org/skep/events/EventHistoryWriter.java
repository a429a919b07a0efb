package org.skep.events;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.node.NodeConfig;
import org.skep.api.util.Threads;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.daemon.StateCipher;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RecordedEvent;
import org.skep.protocol.control.RecordedEventList;
import org.skep.rpc.LeaderChannels;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link EventHistory} of this manager on its own thread, so that writes to the store never wait for it. */
@Component(immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class EventHistoryWriter {

    private static final Logger LOG = LoggerFactory.getLogger(EventHistoryWriter.class);

    /** Shorter than the store's write delay, so that a crash rarely leaves the store's file ahead of the events. */
    private static final long PERIOD_SECONDS = 5;

    private static final long CLOSE_TIMEOUT_SECONDS = 5;
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);

    private final EventHistory history;
    private final ScheduledExecutorService executor = Threads.scheduler("skep-event-history");

    @Activate
    public EventHistoryWriter(
            @Reference NodeConfig config,
            @Reference StateCipher cipher,
            @Reference Store store,
            @Reference EventRecorder recorder,
            @Reference ManagerStore managerStore,
            @Reference LeaderChannels leaders) {
        history = new EventHistory(
                recorder.logOf(store), config.stateDir(), cipher, () -> fetchFromLeader(managerStore, leaders));
    }

    @Activate
    void start() {
        history.load();
        executor.scheduleWithFixedDelay(this::sync, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    private void sync() {
        try {
            history.sync();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // An exception would cancel all further runs.
            LOG.warn("cannot update the event history", e);
        }
    }

    private static Optional<List<RecordedEvent>> fetchFromLeader(ManagerStore managerStore, LeaderChannels leaders)
            throws InterruptedException {
        if (managerStore.consensus().filter(raft -> raft.status().leads()).isPresent()) {
            return Optional.of(List.of());
        }
        BlockingClientCall<?, RecordedEventList> chunks = ControlGrpc.newBlockingV2Stub(
                        leaders.leader(Optional.empty(), Optional::empty, LEADER_TIMEOUT))
                .withInterceptors(CallAuthorization.asDaemon())
                .listEvents(ListRequest.getDefaultInstance());
        try {
            List<RecordedEvent> events = new ArrayList<>();
            while (chunks.hasNext()) {
                events.addAll(chunks.read().getEventsList());
            }
            return Optional.of(events);
        } catch (StatusException e) {
            LOG.debug("cannot copy the events of the leader", e);
            return Optional.empty();
        } finally {
            chunks.cancel("the copy has ended", null);
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        executor.shutdownNow();
        if (executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            history.save();
        }
    }
}
