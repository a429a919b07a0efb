package org.skep.logs;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Logs;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.StackView;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogStream;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.Service;
import org.skep.protocol.Times;
import org.skep.protocol.session.LogBroker;
import org.skep.stacks.StackMembers;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;

/** Reads task logs through this manager's log broker and sorts the lines by time. */
@Component(service = LogOperations.class)
public final class LogOperations {

    /** How long a line is delayed, so that older lines of other tasks can arrive. */
    private static final Duration REORDER_WINDOW = Duration.ofMillis(500);

    private static final Duration UNLIMITED = Duration.ofDays(10_000);

    /** Each reader holds threads and buffers on the leader, whichever manager its client is connected to. */
    private static final int MAX_READERS = 256;

    private static final long MAX_TOTAL_BYTES = 64 << 20;

    /** A longer reference cannot name a removed object, and is not sent to the nodes. */
    private static final int MAX_REFERENCE_LENGTH = 512;

    private final ManagerStore store;
    private final Duration window;
    private final Set<LogMerger> readers = ConcurrentHashMap.newKeySet();
    private final Semaphore readerPermits = new Semaphore(MAX_READERS);

    /** The room that is left for the buffers of all readers. */
    private final AtomicLong freeBytes =
            new AtomicLong(Math.min(MAX_TOTAL_BYTES, Runtime.getRuntime().maxMemory() / 16));

    private volatile LogBroker broker;

    @Activate
    public LogOperations(@Reference ManagerStore store) {
        this(store, REORDER_WINDOW);
    }

    public LogOperations(ManagerStore store, Duration window) {
        this.store = store;
        this.window = window;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindBroker(LogBroker service) {
        broker = service;
    }

    public void unbindBroker(LogBroker service) {
        if (broker == service) {
            broker = null;
        }
        close();
    }

    @Deactivate
    void close() {
        readers.forEach(reader -> reader.fail(noBroker()));
    }

    public void read(String reference, Logs.Query query, Consumer<List<LogMessage>> sink, Consumer<String> warnings)
            throws InterruptedException {
        LogSelector selector = selector(store.view(), reference, query.includeArchive());
        boolean removed = RemovedLogs.areSelectedBy(selector);
        LogBroker source = broker;
        if (source == null) {
            throw noBroker();
        }
        LogLineFilter filter = new LogLineFilter(query);
        boolean follow = query.follow() && !removed && query.until().isAfter(Instant.now());
        LogMerger lines = follow
                ? new LogMerger(freeBytes, /* following= */ true, window, timeUntilEnd(query))
                : new LogMerger(freeBytes, /* following= */ false, window);
        if (!readerPermits.tryAcquire()) {
            throw SkepException.state(
                    Logs.TOO_MANY_READERS,
                    "cannot read logs: the swarm has " + MAX_READERS + " open log streams, which is the limit",
                    "stop a client that follows logs, and try again");
        }
        AtomicBoolean matched = new AtomicBoolean();
        Consumer<LogMessage> receiver = line -> {
            if (RemovedLogs.isMatchMarker(line)) {
                matched.set(true);
            } else {
                put(line, filter, lines);
            }
        };
        readers.add(lines);
        try (LogBroker.Subscription subscription =
                        source.subscribe(selector, options(query, follow), receiver, lines::warn, lines::end);
                Store.Watch nodeWatch = follow ? watchForDownNodes(selector, lines) : () -> {}) {
            for (List<LogMessage> batch = lines.takeBatch(warnings);
                    !batch.isEmpty();
                    batch = lines.takeBatch(warnings)) {
                sink.accept(batch);
            }
            requireStillLeading();
            lines.endWarnings().forEach(warnings);
            if (removed && !matched.get()) {
                throw notFound(reference);
            }
        } finally {
            readers.remove(lines);
            lines.close();
            readerPermits.release();
        }
    }

    /**
     * Adds a line if it passes the filter. This method runs on the broker's thread, which cannot handle a filter error,
     * so the error is passed to the reader.
     */
    private static void put(LogMessage line, LogLineFilter filter, LogMerger lines) {
        try {
            if (filter.test(line)) {
                lines.put(line);
            }
        } catch (SkepException e) {
            lines.fail(e);
        }
    }

    private static Duration timeUntilEnd(Logs.Query query) {
        Instant now = Instant.now();
        return query.until().isAfter(now.plus(UNLIMITED)) ? UNLIMITED : Duration.between(now, query.until());
    }

    private Store.Watch watchForDownNodes(LogSelector selector, LogMerger lines) {
        return store.awaitStore().watch(EnumSet.of(Kind.NODE), new DownNodeLogWarner(selector, lines::warn));
    }

    /**
     * Fails if this manager has lost leadership. Without this check, a broker that stopped for that reason would look
     * like a broker that reached the end of the logs.
     */
    private void requireStillLeading() {
        if (store.consensus().filter(consensus -> !consensus.status().leads()).isPresent()) {
            throw noBroker();
        }
    }

    private static SkepException noBroker() {
        return SkepException.state(ErrorCodes.NO_LEADER, "cannot read logs: the swarm has no leader", "try again");
    }

    /** Resolves the reference in the store. With the archive, the nodes resolve a reference that the store lacks. */
    private static LogSelector selector(View view, String reference, boolean includeArchive) {
        try {
            return storedSelector(view, reference);
        } catch (SkepException e) {
            LogSelector.Builder selector = LogSelector.newBuilder();
            if (reference.startsWith(Logs.STACK)) {
                selector.setRemovedStack(reference.substring(Logs.STACK.length()));
            } else {
                selector.setRemovedReference(reference);
            }
            LogSelector removed = selector.build();
            // The stack of a removed service is unknown here, so a limited user can read its logs only by stack.
            if (includeArchive
                    && StackView.scopeOf(view).includes(removed.getRemovedStack())
                    && e.code().equals(ErrorCodes.NOT_FOUND)
                    && reference.length() <= MAX_REFERENCE_LENGTH
                    && RemovedLogs.areSelectedBy(removed)) {
                return removed;
            }
            throw e;
        }
    }

    private static SkepException notFound(String reference) {
        return reference.startsWith(Logs.STACK)
                ? ControlErrors.notFound("stack", reference.substring(Logs.STACK.length()))
                : ControlErrors.notFound("service or task", reference);
    }

    private static LogSelector storedSelector(View view, String reference) {
        if (reference.startsWith(Logs.STACK)) {
            String stack = reference.substring(Logs.STACK.length());
            List<Service> services = new StackMembers(stack, view).services();
            if (services.isEmpty()) {
                throw notFound(reference);
            }
            return LogSelector.newBuilder()
                    .addAllServiceIds(services.stream().map(Service::getId).toList())
                    .build();
        }
        try {
            return LogSelector.newBuilder()
                    .addServiceIds(ServiceOperations.find(view, reference).getId())
                    .build();
        } catch (SkepException noService) {
            try {
                return LogSelector.newBuilder()
                        .addTaskIds(TaskOperations.find(view, reference).getId())
                        .build();
            } catch (SkepException noTask) {
                throw noTask.code().equals(ErrorCodes.NOT_FOUND)
                                && noService.code().equals(ErrorCodes.NOT_FOUND)
                        ? notFound(reference)
                        : noService.code().equals(ErrorCodes.NOT_FOUND) ? noTask : noService;
            }
        }
    }

    /** SwarmKit encodes the tail as 0 for all lines, and as -N-1 for the last N lines. */
    private static LogSubscriptionOptions options(Logs.Query query, boolean follow) {
        LogSubscriptionOptions.Builder options = LogSubscriptionOptions.newBuilder()
                .addStreams(LogStream.LOG_STREAM_STDOUT)
                .addStreams(LogStream.LOG_STREAM_STDERR)
                .setFollow(follow)
                .setIncludeArchive(query.includeArchive())
                .setTail(query.tail() < 0 ? 0 : -query.tail() - 1);
        if (query.since().isAfter(Instant.EPOCH)) {
            options.setSince(Times.timestamp(query.since()));
        }
        return options.build();
    }
}
