package org.skep.events;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.LocalEvents;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.ConsensusTracker;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RecordedEvent;
import org.skep.protocol.control.RecordedEventList;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Store;

/**
 * Records events for changes to this manager's copy of the state and to the status of the managers. Recording starts as
 * soon as the store is available.
 */
@Component(
        service = {EventRecorder.class, LocalEvents.class, ControlMethods.class},
        immediate = true)
public final class EventRecorder implements LocalEvents, ControlMethods {

    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(2);

    private final ManagerStore managerStore;
    private final Clock clock;
    private Recording recording;
    private final ConsensusTracker consensusTracker = new ConsensusTracker(() -> {});

    @Activate
    public EventRecorder(@Reference ManagerStore managerStore) {
        this(managerStore, Clock.systemUTC());
    }

    EventRecorder(ManagerStore managerStore, Clock clock) {
        this.managerStore = managerStore;
        this.clock = clock;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public synchronized void bindStore(Store store) {
        if (recording == null || recording.store != store) {
            endRecording();
            recording = new Recording(store);
            notifyAll();
        }
    }

    /** Returns the event log of a store. Another component may receive the store before this component does. */
    synchronized EventLog logOf(Store store) {
        bindStore(store);
        return recording.log;
    }

    synchronized void unbindStore(Store store) {
        if (recording != null && recording.store == store) {
            endRecording();
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindConsensus(Consensus service) {
        ManagerEventMapper mapper = new ManagerEventMapper(service.status());
        consensusTracker.bind(service, status -> managersChanged(mapper, status));
    }

    void unbindConsensus(Consensus service) {
        consensusTracker.unbind(service);
    }

    @Deactivate
    synchronized void close() {
        endRecording();
    }

    private void endRecording() {
        if (recording != null) {
            recording.close();
            recording = null;
        }
    }

    private void managersChanged(ManagerEventMapper mapper, Consensus.Status status) {
        Recording current = current();
        if (current != null) {
            synchronized (mapper) {
                mapper.eventsFor(status, current.store.view(), clock.instant()).forEach(current.log::add);
            }
        }
    }

    @Override
    public void publish(Function<Instant, Event> event) {
        Recording current = current();
        if (current != null) {
            current.log.add(event.apply(clock.instant()));
        }
    }

    private synchronized Recording current() {
        return recording;
    }

    /** A starting manager may give its store to other components first. */
    private synchronized Recording awaitRecording() throws InterruptedException {
        long deadline = System.nanoTime() + BIND_TIMEOUT.toNanos();
        while (recording == null) {
            long remaining = deadline - System.nanoTime();
            if (remaining <= 0) {
                throw ManagerStore.notManager();
            }
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        }
        return recording;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(ControlGrpc.getListEventsMethod(), call -> storeEvents(), EventRecorder::toList);
    }

    /** Leaves out the other events, which describe only this manager and may contain the arguments of commands. */
    List<RecordedEvent> storeEvents() {
        // This call checks the leadership and the permission of the caller.
        managerStore.view();
        Recording current = current();
        if (current == null) {
            throw ManagerStore.notManager();
        }
        return current.log.history().stream()
                .filter(event -> event.getIndex() > 0)
                .toList();
    }

    static RecordedEventList toList(List<RecordedEvent> events) {
        return RecordedEventList.newBuilder().addAllEvents(events).build();
    }

    @Override
    public void follow(Optional<Instant> since, Optional<Instant> until, boolean includeTasks, Consumer<Event> sink)
            throws InterruptedException {
        managerStore.awaitStore();
        EventLog log = awaitRecording().log;
        if (since.isPresent()) {
            log.awaitLoaded();
        }
        log.follow(since, until, includeTasks, sink);
    }

    /** Records the events of one store instance. */
    private final class Recording {

        private final Store store;
        private final EventLog log = new EventLog(clock);
        private final Store.Watch watch;
        private boolean hasInitialState;

        Recording(Store store) {
            this.store = store;
            watch = store.watch(EnumSet.complementOf(EnumSet.of(Kind.CLUSTER)), this::changed);
        }

        /** The initial state of a new manager or a new swarm produces no events. */
        private void changed(Changes changes) {
            long index = changes.view().index();
            if (hasInitialState) {
                Instant now = clock.instant();
                Consumer<Event> add = event -> log.add(event, index);
                for (Change change : changes.changes()) {
                    EventMapper.of(change, now).ifPresent(add);
                    PluginEventMapper.of(change.after()).forEach(add);
                }
            } else if (changes.view().cluster().isPresent()) {
                log.startAfter(index);
            }
            hasInitialState = changes.view().cluster().isPresent();
        }

        void close() {
            watch.close();
            log.end();
        }
    }
}
