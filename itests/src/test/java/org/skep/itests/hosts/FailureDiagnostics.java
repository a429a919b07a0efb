package org.skep.itests.hosts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the daemon logs of hosts since a point in time, and the result of the last command on each host. */
final class FailureDiagnostics {

    private static final int MAX_ENTRIES = 150;
    private static final int MAX_TRACE_LINES = 4;
    private static final String TIMESTAMPED_LINE = "\\d{4}-\\d\\d-\\d\\dT.*";

    private final Map<VirtualHost, Integer> logOffsets = new LinkedHashMap<>();

    private FailureDiagnostics() {}

    /** Starts collecting at the current end of each log. */
    static FailureDiagnostics startingNow(List<VirtualHost> hosts) {
        FailureDiagnostics diagnosis = new FailureDiagnostics();
        hosts.forEach(host -> diagnosis.logOffsets.put(host, host.skepd().log().length()));
        return diagnosis;
    }

    private record Entry(String time, String text) {}

    String text() {
        StringBuilder text = new StringBuilder();
        logOffsets
                .keySet()
                .forEach(host -> text.append("--- %s (%s), last command: %s%n"
                        .formatted(
                                host,
                                state(host),
                                host.skepd().shell().lastResult().strip())));
        List<Entry> entries = new ArrayList<>();
        logOffsets.forEach((host, offset) -> entries.addAll(entries(host, offset)));
        entries.sort(Comparator.comparing(Entry::time));
        List<Entry> end = entries.subList(Math.max(0, entries.size() - MAX_ENTRIES), entries.size());
        text.append("--- daemon logs since the start of the test%n".formatted());
        text.append(end.stream().map(Entry::text).collect(Collectors.joining()));
        return text.toString();
    }

    private static String state(VirtualHost host) {
        if (!host.isOn()) {
            return "powered off";
        }
        return host.skepd().isRunning() ? "daemon running" : "daemon stopped";
    }

    private static List<Entry> entries(VirtualHost host, int offset) {
        String log = host.skepd().log();
        List<List<String>> entries = new ArrayList<>();
        // A log that has become shorter is a new file.
        log.substring(offset <= log.length() ? offset : 0).lines().forEach(line -> {
            if (line.matches(TIMESTAMPED_LINE) || entries.isEmpty()) {
                entries.add(new ArrayList<>());
            }
            entries.getLast().add(line);
        });
        return entries.stream()
                .map(lines -> new Entry(
                        lines.get(0),
                        lines.stream().limit(MAX_TRACE_LINES).collect(Collectors.joining("\n", host + " ", "\n"))))
                .toList();
    }
}
