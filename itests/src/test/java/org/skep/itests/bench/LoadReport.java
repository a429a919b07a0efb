package org.skep.itests.bench;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.skep.itests.hosts.BackgroundProcess;

/** The result of an {@link HttpLoadClient}. */
public record LoadReport(int requests, List<Failure> failures) {

    /** @param description the server's address, and the status line or the exception */
    public record Failure(Instant start, String description) {}

    /** Stops the client, and reads its output. */
    public static LoadReport finish(BackgroundProcess client) {
        List<String> lines = client.finish();
        return new LoadReport(
                Integer.parseInt(lines.get(0)),
                lines.stream()
                        .skip(1)
                        .map(line -> line.split(" ", 2))
                        .map(fields -> new Failure(Instant.parse(fields[0]), fields[1]))
                        .toList());
    }

    public LoadReport plus(LoadReport other) {
        return new LoadReport(
                requests + other.requests,
                Stream.concat(failures.stream(), other.failures.stream()).toList());
    }

    long failuresSince(Instant time) {
        return failures.stream()
                .filter(failure -> !failure.start().isBefore(time))
                .count();
    }
}
