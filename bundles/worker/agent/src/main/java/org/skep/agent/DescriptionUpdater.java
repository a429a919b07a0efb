package org.skep.agent;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.skep.agent.session.NodeDescriber;
import org.skep.protocol.NodeDescription;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the node's description on a worker thread, one build at a time. All methods run on the agent's event loop. */
final class DescriptionUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(DescriptionUpdater.class);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final NodeDescriber describer;
    private final Consumer<NodeDescription> onDescription;

    private boolean describing;
    private boolean describeAgain;
    private boolean closed;

    DescriptionUpdater(
            Loop loop,
            ExecutorService blockingExecutor,
            NodeDescriber describer,
            Consumer<NodeDescription> onDescription) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.describer = describer;
        this.onDescription = onDescription;
    }

    void update() {
        if (closed) {
            return;
        }
        if (describing) {
            describeAgain = true;
            return;
        }
        describing = true;
        describeAgain = false;
        blockingExecutor.execute(() -> {
            Optional<NodeDescription> description = tryDescribe();
            loop.execute(() -> {
                describing = false;
                if (!closed) {
                    description.ifPresent(onDescription);
                }
                if (describeAgain) {
                    update();
                }
            });
        });
    }

    void close() {
        closed = true;
    }

    private Optional<NodeDescription> tryDescribe() {
        try {
            return Optional.of(describer.describe());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("cannot build the node description", e);
            return Optional.empty();
        }
    }
}
