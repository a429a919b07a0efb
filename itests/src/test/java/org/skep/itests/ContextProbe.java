package org.skep.itests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;

/** A component of a plug-in that creates a file for each call that has the plug-in's context class loader. */
public final class ContextProbe implements Controller {

    private final Path directory;

    public ContextProbe(NodeConfig node) throws IOException {
        directory = Files.createDirectories(node.stateDir().resolve("context"));
        record("constructor", Thread.currentThread().getContextClassLoader());
    }

    @Override
    public String name() {
        return "probe";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) {
        record("controller", Thread.currentThread().getContextClassLoader());
        // This thread belongs to the JDK, as the thread of a callback belongs to Skep.
        CompletableFuture.runAsync(
                        () -> record("callback", Thread.currentThread().getContextClassLoader()),
                        ForkJoinPool.commonPool())
                .join();
        return Optional.empty();
    }

    private void record(String call, ClassLoader context) {
        try {
            Files.writeString(
                    directory.resolve(
                            call + (getClass().getClassLoader().equals(context) ? "" : " has another loader")),
                    "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
