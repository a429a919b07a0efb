package org.skep.compose.mapping;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.skep.compose.tree.ProblemCollector;

/**
 * Collects the reasons why the content of a secret or config is unavailable. A reason is an error only if a deployed
 * service uses the content. A key is the name of a secret or config in the Compose file.
 */
final class ContentProblems {

    private final Map<String, ProblemCollector> problemsByKey = new LinkedHashMap<>();
    private final Set<String> usedKeys = new HashSet<>();

    ProblemCollector forKey(String key) {
        return problemsByKey.computeIfAbsent(key, _ -> new ProblemCollector());
    }

    void markUsed(String key) {
        usedKeys.add(key);
    }

    boolean isUsed(String key) {
        return usedKeys.contains(key);
    }

    /**
     * Reports the collected problems as errors or warnings.
     *
     * @return the keys of the secrets or configs whose content is unavailable
     */
    Set<String> report(ProblemCollector problems, boolean deploying) {
        Set<String> unavailable = new HashSet<>();
        problemsByKey.forEach((key, keyProblems) -> keyProblems.entries().forEach(entry -> {
            unavailable.add(key);
            if (deploying && usedKeys.contains(key)) {
                problems.error(entry.position(), entry.message());
            } else {
                problems.warn(entry.position(), "", entry.message());
            }
        }));
        return unavailable;
    }
}
