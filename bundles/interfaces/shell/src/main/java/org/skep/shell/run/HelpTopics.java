package org.skep.shell.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Groups the first words of commands by task. A word that no topic lists, such as a plug-in's command, is "Other". */
final class HelpTopics {

    private static final List<Map.Entry<String, String>> TOPICS = List.of(
            Map.entry("Check the swarm", "overview doctor events info version ui"),
            Map.entry("Run applications", "stack service task compose"),
            Map.entry("Configure them", "secret config image login logout"),
            Map.entry("Publish sites", "route certificate network"),
            Map.entry("Keep data", "volume old-copy backup backup-target"),
            Map.entry("Get alerts", "alert notifier"),
            Map.entry("Manage hosts", "swarm node"),
            Map.entry("Grant access", "user context whoami"),
            Map.entry("Extend Skep", "plugin bundle"),
            Map.entry("Use the shell", "help watch source history echo clear complete exit"),
            Map.entry("Filter output", "grep head tail sort wc"));

    private HelpTopics() {}

    /** Returns the available words of each topic, as a list for people. */
    static Map<String, String> group(Set<String> available) {
        Set<String> remaining = new TreeSet<>(available);
        Map<String, String> topics = new LinkedHashMap<>();
        for (Map.Entry<String, String> topic : TOPICS) {
            List<String> words = Stream.of(topic.getValue().split(" "))
                    .filter(available::contains)
                    .toList();
            words.forEach(remaining::remove);
            topics.put(topic.getKey(), String.join(", ", words));
        }
        topics.put("Other", String.join(", ", remaining));
        topics.values().removeIf(String::isEmpty);
        return topics;
    }
}
