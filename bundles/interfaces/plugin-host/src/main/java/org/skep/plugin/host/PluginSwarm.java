package org.skep.plugin.host;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.control.access.Principal;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.store.View;

/** One plug-in's access to the swarm. The plug-in's code runs on the caller's thread, outside the store's locks. */
public final class PluginSwarm implements Swarm, AutoCloseable {

    private static final int MAX_ATTEMPTS = 10;

    /** The limit of a call to the leader. It also applies on the leader, so that all managers behave alike. */
    private static final int MAX_TRANSACTION_BYTES = 4_000_000;

    private final String owner;
    private final SwarmContext context;
    private final LeaderAccess leader;
    private final PluginWatches.Group watches;

    /** @param owner the symbolic name of the plug-in */
    public PluginSwarm(String owner, SwarmContext context, LeaderAccess leader) {
        this.owner = owner;
        this.context = context;
        this.leader = leader;
        this.watches = context.watches().newGroup(owner);
    }

    @Override
    public SwarmView view() throws InterruptedException {
        return new PluginView(owner, read(), context);
    }

    @Override
    public SwarmView localView() {
        return new PluginView(owner, leader.localView(), context);
    }

    @Override
    public <T> T compute(Function<SwarmTransaction, T> change) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            TransactionRecorder recorder = new TransactionRecorder(owner, read(), context);
            T result = change.apply(recorder);
            PluginTransaction.Builder transaction = recorder.finish();
            if (transaction.getWritesCount() == 0) {
                return result;
            }
            Principal.current().ifPresent(caller -> transaction.getByBuilder().setUser(caller.user()));
            try {
                leader.commit(checkSize(transaction.build()));
                return result;
            } catch (SkepException e) {
                checkInterrupted(e);
                if (!e.code().equals(ErrorCodes.OUT_OF_SEQUENCE) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private PluginTransaction checkSize(PluginTransaction transaction) {
        if (transaction.getSerializedSize() > MAX_TRANSACTION_BYTES) {
            throw SkepException.user(
                    ResourceQuota.EXCEEDED,
                    "a transaction of plugin " + owner + " has " + transaction.getSerializedSize() + " bytes",
                    "at most " + MAX_TRANSACTION_BYTES);
        }
        return transaction;
    }

    private View read() throws InterruptedException {
        try {
            return leader.view();
        } catch (SkepException e) {
            checkInterrupted(e);
            throw e;
        }
    }

    /** The Control API reports an interrupt as an error, and the plug-in API as a checked exception. */
    private static void checkInterrupted(SkepException error) throws InterruptedException {
        if (error.code().equals(ErrorCodes.INTERRUPTED) && Thread.interrupted()) {
            throw new InterruptedException(error.line());
        }
    }

    @Override
    public Map<String, TaskUsage> usage(List<String> taskIds) throws InterruptedException {
        return context.usage().measure(taskIds);
    }

    @Override
    public Watch watch(Set<Topic> topics, Consumer<SwarmView> listener) {
        return watches.open(topics, view -> listener.accept(new PluginView(owner, view, context)));
    }

    @Override
    public Instant now() {
        return context.clock().instant();
    }

    /** Closes the remaining watches, without waiting for their listeners. */
    @Override
    public void close() {
        watches.close();
    }
}
