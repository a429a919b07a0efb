package org.skep.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.check.Finding;
import org.skep.doctor.CheckRunner.Result;

/** Formats findings for people. */
final class FindingText {

    private FindingText() {}

    /** A problem that several nodes have appears once. */
    static List<String> lines(List<Result> results) {
        Map<Result, List<String>> nodesByProblem = new LinkedHashMap<>();
        for (Result result : results) {
            nodesByProblem
                    .computeIfAbsent(new Result(result.check(), result.finding().on("")), key -> new ArrayList<>())
                    .add(result.finding().node().orElse("swarm"));
        }
        List<String> lines = new ArrayList<>();
        nodesByProblem.forEach((result, nodes) -> {
            Finding finding = result.finding();
            lines.add((finding.error() ? "ERROR" : "WARNING") + " [" + result.check() + "] " + String.join(", ", nodes)
                    + ": " + finding.problem());
            lines.add("  Effect: " + finding.effect());
            lines.add("  Fix:    " + finding.fix());
            lines.add("");
        });
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).toList();
    }

    static String summary(List<Result> results, int nodes) {
        long errors =
                results.stream().filter(result -> result.finding().error()).count();
        return "checked " + count(nodes, "node") + ": "
                + (results.isEmpty()
                        ? "no problems"
                        : count(errors, "error") + ", " + count(results.size() - errors, "warning"));
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
