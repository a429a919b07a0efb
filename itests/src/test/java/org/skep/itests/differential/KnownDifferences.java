package org.skep.itests.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The known differences from swarm mode or from a release. Each paragraph of the text has a reason after a {@code #},
 * followed by patterns for the differences that it explains. Every pattern must match a difference, unless its reason
 * starts with "Sometimes".
 */
public final class KnownDifferences {

    private final Map<Pattern, String> reasons = new LinkedHashMap<>();
    private final Map<Pattern, List<Object>> explained = new LinkedHashMap<>();

    public static KnownDifferences parse(String text) {
        KnownDifferences explanations = new KnownDifferences();
        String reason = "";
        for (String line : text.lines().toList()) {
            if (line.startsWith("# ")) {
                reason = line.substring(2);
            } else if (!line.isBlank()) {
                Pattern pattern = Pattern.compile(line);
                explanations.reasons.put(pattern, reason);
                explanations.explained.put(pattern, new ArrayList<>());
            }
        }
        return explanations;
    }

    public boolean explain(Object difference) {
        for (Map.Entry<Pattern, List<Object>> entry : explained.entrySet()) {
            if (entry.getKey().matcher(difference.toString()).find()) {
                entry.getValue().add(difference);
                return true;
            }
        }
        return false;
    }

    public List<String> unused() {
        return explained.entrySet().stream()
                .filter(entry -> entry.getValue().isEmpty())
                .filter(entry -> !reasons.get(entry.getKey()).startsWith("Sometimes"))
                .map(entry -> entry.getKey().pattern())
                .toList();
    }

    /** Lists every difference with its explanation. */
    String report() {
        StringBuilder report = new StringBuilder("Where Skep differs from swarm mode:\n");
        explained.forEach((pattern, differences) -> {
            if (!differences.isEmpty()) {
                report.append(reasons.get(pattern)).append('\n');
                differences.forEach(
                        difference -> report.append("    ").append(difference).append('\n'));
            }
        });
        return report.toString();
    }
}
