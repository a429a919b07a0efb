package org.skep.shell.repl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.skep.api.command.StatusSource;
import org.skep.protocol.value.ControlCharacters;
import org.skep.shell.session.ShellSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prints the banner, and shows the warnings of all {@link StatusSource} services in a status line below the prompt. */
final class PromptStatus implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PromptStatus.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);
    private static final Duration BANNER_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<List<StatusSource>> sources;
    private final ShellSession session;
    private final PromptLineReader reader;

    /** A slow source must not delay the prompt. */
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "skep-prompt-status");
        created.setDaemon(true);
        return created;
    });

    PromptStatus(Supplier<List<StatusSource>> sources, ShellSession session, PromptLineReader reader) {
        this.sources = sources;
        this.session = session;
        this.reader = reader;
    }

    void printBanner() {
        List<String> lines = new ArrayList<>();
        try {
            lines.addAll(thread.submit(this::banner).get(BANNER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            lines.add("The status of the swarm is not available.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lines.add("You are " + session.describeUser() + ". Type \"help\" to list the commands.");
        lines.forEach(line -> session.out().print(line + "\n"));
        session.out().flush();
    }

    private List<String> banner() {
        List<String> lines = collect(StatusSource::banner);
        List<String> warnings = collect(StatusSource::warnings);
        return Stream.concat(lines.stream(), warnings.stream().map(warning -> "Note: " + warning + "."))
                .toList();
    }

    /** Runs the action, which reads a line, while the status line is shown and kept current. */
    String whileShown(Supplier<String> action) {
        Future<?> refresh = thread.scheduleWithFixedDelay(
                () -> reader.showStatus(String.join(" | ", collect(StatusSource::warnings))),
                0,
                REFRESH_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        try {
            return action.get();
        } finally {
            refresh.cancel(false);
        }
    }

    private List<String> collect(Function<StatusSource, List<String>> method) {
        List<String> texts = new ArrayList<>();
        for (StatusSource source : sources.get()) {
            try {
                session.principal()
                        .get(() -> method.apply(source))
                        .forEach(text -> texts.add(ControlCharacters.replace(text)));
            } catch (RuntimeException | LinkageError e) {
                LOG.debug("a status source failed", e);
                texts.add("a part of the status is not available");
            }
        }
        return texts.stream().distinct().toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
