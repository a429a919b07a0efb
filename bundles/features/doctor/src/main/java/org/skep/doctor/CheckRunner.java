package org.skep.doctor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.check.Check;
import org.skep.api.check.Finding;
import org.skep.api.util.Threads;

/** Runs checks in parallel, and turns their failures and timeouts into findings. */
public final class CheckRunner {

    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(1);

    private CheckRunner() {}

    private static final String UNCHECKED = "Problems can go unnoticed.";

    /** A finding, with the name of its check. */
    public record Result(String check, Finding finding) {

        boolean isFailureOfCheck() {
            return finding.effect().equals(UNCHECKED);
        }
    }

    static List<Result> run(List<? extends Check> checks, Duration timeout) throws InterruptedException {
        ExecutorService threads = newThreads();
        List<Map.Entry<Check, Future<List<Finding>>>> runs = new ArrayList<>();
        try {
            checks.forEach(check -> runs.add(Map.entry(check, threads.submit(check::run))));
            threads.shutdown();
            threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            threads.shutdownNow();
        }
        threads.awaitTermination(INTERRUPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        List<Result> results = new ArrayList<>();
        for (Map.Entry<Check, Future<List<Finding>>> run : runs) {
            findings(run.getValue(), timeout)
                    .forEach(finding -> results.add(new Result(run.getKey().name(), finding)));
        }
        return results;
    }

    /** The threads are daemon threads, because a check may ignore the interrupt. */
    static ExecutorService newThreads() {
        return Threads.unboundedPool("skep-doctor");
    }

    private static List<Finding> findings(Future<List<Finding>> run, Duration timeout) throws InterruptedException {
        String problem = "the check did not finish in " + timeout.toSeconds() + " s";
        try {
            if (run.isDone()) {
                return run.get();
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof InterruptedException)) {
                problem = "the check failed: " + describe(e.getCause());
            }
        }
        return List.of(Finding.error(problem, UNCHECKED, "See \"node logs NODE\"."));
    }

    static String describe(Throwable failure) {
        return failure instanceof SkepException known ? known.line() : failure.toString();
    }
}
