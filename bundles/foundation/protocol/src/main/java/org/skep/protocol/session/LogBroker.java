package org.skep.protocol.session;

import java.util.List;
import java.util.function.Consumer;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;

/** Collects task logs from the nodes. */
public interface LogBroker {

    /**
     * Starts a subscription. The lines of one task keep their order; lines of different tasks are not sorted.
     *
     * @param lines called one at a time; may block to apply backpressure to the publishers
     * @param warnings when following, receives a warning as soon as a node is found unreachable; must not block
     * @param end called once after the last line, with a warning for each unreachable node that was not reported
     *     earlier (never null)
     */
    Subscription subscribe(
            LogSelector selector,
            LogSubscriptionOptions options,
            Consumer<LogMessage> lines,
            Consumer<String> warnings,
            Consumer<List<String>> end);

    /** An active subscription. Closing it stops the publishing on the nodes. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
