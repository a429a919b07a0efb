package org.skep.doctor;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.check.Check;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Runs the checks of this host, for this node's {@code doctor} and for the queries of managers. */
@Component(service = {HostChecks.class, NodeQueryHandler.class})
public final class HostChecks implements NodeQueryHandler<HostChecks.Request, HostChecks.Report> {

    static final NodeQuery<Request, Report> QUERY = new NodeQuery<>("checks", Request.class, Report.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A response has at most 2 MB. */
    private static final int MAX_FILE_CHARACTERS = 400_000;

    /** The part of the report that is requested. */
    public enum Part {
        FINDINGS,
        FILES,
        TIME
    }

    public record Request(Part part) {}

    /** @param files the files for an archive, by name */
    public record Report(List<CheckRunner.Result> results, Map<String, String> files, Instant time) {}

    private final List<HostCheck> checks = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addCheck(HostCheck check) {
        checks.add(check);
    }

    void removeCheck(HostCheck check) {
        checks.remove(check);
    }

    @Override
    public NodeQuery<Request, Report> query() {
        return QUERY;
    }

    @Override
    public Report handle(Request request) throws InterruptedException {
        return new Report(
                request.part() == Part.FINDINGS ? CheckRunner.run(checks, TIMEOUT) : List.of(),
                request.part() == Part.FILES ? files() : Map.of(),
                Instant.now());
    }

    /** Returns the names of the checks whose subject the swarm does not use. */
    Set<String> unused() {
        return checks.stream().filter(check -> !isUsed(check)).map(Check::name).collect(Collectors.toSet());
    }

    private static boolean isUsed(HostCheck check) {
        try {
            return check.isUsed();
        } catch (SkepException e) {
            return false;
        }
    }

    /** A bug report is most needed when something hangs, so the files have the timeout of the checks. */
    private Map<String, String> files() throws InterruptedException {
        Map<String, String> files = new ConcurrentHashMap<>();
        List<FileCollector> collectors =
                checks.stream().map(check -> new FileCollector(check, files)).toList();
        CheckRunner.run(collectors, TIMEOUT)
                .forEach(failure -> files.put(
                        failure.check() + "-error.txt", failure.finding().problem() + "\n"));
        return Map.copyOf(files);
    }

    private record FileCollector(HostCheck check, Map<String, String> files) implements Check {

        @Override
        public String name() {
            return check.name();
        }

        @Override
        public List<Finding> run() throws IOException, InterruptedException {
            check.archiveFiles()
                    .forEach((name, text) -> files.put(
                            name,
                            text.length() > MAX_FILE_CHARACTERS
                                    ? text.substring(0, MAX_FILE_CHARACTERS) + "\n(truncated)\n"
                                    : text));
            return List.of();
        }
    }
}
