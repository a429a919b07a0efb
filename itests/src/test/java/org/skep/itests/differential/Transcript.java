package org.skep.itests.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The output of an orchestrator for each step, without the values that differ between runs. */
final class Transcript {

    private final Map<String, List<String>> steps = new LinkedHashMap<>();

    synchronized void add(String step, List<String> lines) {
        List<String> before = steps.put(
                step,
                lines.stream()
                        .map(Transcript::normalize)
                        .filter(line -> !line.isEmpty())
                        .sorted()
                        .toList());
        if (before != null) {
            throw new IllegalStateException("duplicate step name: " + step);
        }
    }

    /** Removes the parts of a line that differ between runs. */
    static String normalize(String line) {
        return line.replaceAll("\\b[a-z0-9]{25}\\b", "ID")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|\\+00:00)", "TIME")
                .replaceAll(" (less than a second|about an? \\w+|\\d+ \\w+) ago", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    /** A line that only one of the two orchestrators printed. */
    record Difference(String step, String docker, String skep) {

        @Override
        public String toString() {
            return step + (docker.isEmpty() ? ": only Skep: " + skep : ": only swarm mode: " + docker);
        }
    }

    /** Returns the lines that are in only one of the transcripts, in step order. */
    static List<Difference> differences(Transcript docker, Transcript skep) {
        List<Difference> differences = new ArrayList<>();
        docker.steps.forEach((step, lines) -> {
            List<String> other = skep.steps.getOrDefault(step, List.of());
            without(lines, other).forEach(line -> differences.add(new Difference(step, line, "")));
            without(other, lines).forEach(line -> differences.add(new Difference(step, "", line)));
        });
        return differences;
    }

    private static List<String> without(List<String> lines, List<String> others) {
        List<String> left = new ArrayList<>(lines);
        others.forEach(left::remove);
        return left;
    }
}
