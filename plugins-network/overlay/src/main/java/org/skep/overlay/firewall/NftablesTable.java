package org.skep.overlay.firewall;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.stream.Collectors;
import org.skep.overlay.host.HostSystem;

/**
 * The contents of an nftables table. Renders a script that replaces the table, or that updates a previous version.
 *
 * @param table the family and name
 */
public record NftablesTable(String table, Map<String, Elements> collections, Map<String, Chain> chains) {

    static final String IPV4_TABLE = "ip skep";

    /**
     * A set or map.
     *
     * @param declarationPrefix the start of the set's or map's declaration, up to and including the type
     * @param values by key; the values of a set are empty strings
     */
    public record Elements(String declarationPrefix, Map<String, String> values) {

        private static String element(Entry<String, String> element) {
            return element.getValue().isEmpty() ? element.getKey() : element.getKey() + " : " + element.getValue();
        }

        private String declaration() {
            String all = values.entrySet().stream().map(Elements::element).collect(Collectors.joining(", "));
            return "  " + declarationPrefix + (all.isEmpty() ? "" : " elements = { " + all + " };") + " }\n";
        }
    }

    /**
     * A chain.
     *
     * @param hook the hook declaration of a base chain; empty for a regular chain
     */
    public record Chain(String hook, List<String> rules) {

        /**
         * Returns the chain for a virtual IP without tasks. The chain sends TCP connections to a closed port of this
         * host, so that the kernel resets the connections. The nftables {@code reject} statement is not used for TCP,
         * because that statement's reset packet would bypass the routing marks. An input rule rejects the other
         * protocols.
         *
         * @param host this host's address on the network, in brackets for IPv6
         */
        public static Chain rejecting(String host) {
            return new Chain("", List.of("meta l4proto tcp dnat to " + host + ":1", "dnat to " + host));
        }

        /**
         * Returns a chain that load-balances across the targets in round-robin order. Without targets, the packet stays
         * on this host, which rejects it.
         *
         * @param condition a match with a trailing space, or empty
         */
        public static Chain roundRobin(String condition, Collection<String> targets) {
            if (targets.isEmpty()) {
                return new Chain("", List.of());
            }
            String first = targets.iterator().next();
            // nft 0.9.8 cannot infer the type of targets with ports.
            String type = first.contains(" . ") ? "ip addr . port " : "";
            StringBuilder rule =
                    new StringBuilder(condition + "dnat " + type + "to numgen inc mod " + targets.size() + " map { ");
            int number = 0;
            for (String target : targets) {
                rule.append(number == 0 ? "" : ", ")
                        .append(number++)
                        .append(" : ")
                        .append(target);
            }
            // A packet that passes the old rules during an update finds their map empty, and would be refused.
            String fallback = condition + "dnat to " + first.replace(" . ", ":");
            return new Chain("", List.of(rule.append(" }").toString(), fallback));
        }
    }

    /** Returns a script that atomically replaces any existing table. */
    public String replaceScript() {
        StringBuilder text =
                new StringBuilder("table " + table + "\ndelete table " + table + "\ntable " + table + " {\n");
        collections.values().forEach(elements -> text.append(elements.declaration()));
        chains.forEach((name, chain) -> {
            text.append("  chain " + name + " {\n");
            if (!chain.hook().isEmpty()) {
                text.append("    " + chain.hook() + "\n");
            }
            chain.rules().forEach(rule -> text.append("    " + rule + "\n"));
            text.append("  }\n");
        });
        return text.append("}\n").toString();
    }

    /**
     * Compares the kernel's table with this table. The comparison lists the whole table, and is therefore too slow to
     * run every few seconds.
     */
    public List<String> findDrift(HostSystem host) throws InterruptedException {
        if (!host.run("", "nft", "list", "chains", table.split(" ")[0]).contains("table " + table + " {")) {
            return List.of("nftables table " + table + " is missing");
        }
        // Count the rules of each chain by their handles. With -a, the last line of each rule ends in a handle.
        Map<String, Integer> ruleCounts = new HashMap<>();
        String chain = "";
        for (String line :
                host.run("", "nft", "-a", "list", "table", table).lines().toList()) {
            if (line.startsWith("\tchain ")) {
                chain = line.split(" ")[1];
            } else if (line.startsWith("\t\t") && line.contains(" # handle ")) {
                ruleCounts.merge(chain, 1, Integer::sum);
            }
        }
        return chains.entrySet().stream()
                .filter(entry -> ruleCounts.getOrDefault(entry.getKey(), 0)
                        < entry.getValue().rules().size())
                .limit(1)
                .map(entry -> "rules are missing from chain " + entry.getKey() + " of nftables table " + table)
                .toList();
    }

    /**
     * Returns a script that atomically updates {@code before} to match this table, or an empty string if the tables
     * are equal. Both tables must declare the same sets and maps.
     */
    public String updateScript(NftablesTable before) {
        StringBuilder text = new StringBuilder();
        chains.keySet().stream()
                .filter(name -> !before.chains.containsKey(name))
                .forEach(name -> appendCommand(text, "add chain", name));
        chains.forEach((name, chain) -> {
            Chain old = before.chains.get(name);
            if (old != null && !old.equals(chain)) {
                appendCommand(text, "flush chain", name);
            }
            if (!chain.equals(old)) {
                chain.rules().forEach(rule -> appendCommand(text, "add rule", name + " " + rule));
            }
        });
        collections.forEach((name, elements) ->
                appendElementChanges(text, name, before.collections.get(name).values(), elements.values()));
        before.chains.keySet().stream()
                .filter(name -> !chains.containsKey(name))
                .forEach(name -> {
                    appendCommand(text, "flush chain", name);
                    appendCommand(text, "delete chain", name);
                });
        return text.toString();
    }

    private void appendElementChanges(
            StringBuilder text, String name, Map<String, String> old, Map<String, String> current) {
        if (old.equals(current)) {
            return;
        }
        String removed = old.entrySet().stream()
                .filter(element -> !element.getValue().equals(current.get(element.getKey())))
                .map(Entry::getKey)
                .collect(Collectors.joining(", "));
        String added = current.entrySet().stream()
                .filter(element -> !element.getValue().equals(old.get(element.getKey())))
                .map(Elements::element)
                .collect(Collectors.joining(", "));
        if (!removed.isEmpty()) {
            appendCommand(text, "delete element", name + " { " + removed + " }");
        }
        if (!added.isEmpty()) {
            appendCommand(text, "add element", name + " { " + added + " }");
        }
    }

    private void appendCommand(StringBuilder text, String verb, String arguments) {
        text.append(verb)
                .append(' ')
                .append(table)
                .append(' ')
                .append(arguments)
                .append('\n');
    }
}
