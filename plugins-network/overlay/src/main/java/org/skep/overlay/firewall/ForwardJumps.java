package org.skep.overlay.firewall;

import java.util.ArrayList;
import java.util.List;

/**
 * Positions the jumps to Skep's accepting chain: after the operator's rules in {@code DOCKER-USER}, and before the
 * engine's rules.
 *
 * @param current the output of {@code iptables -S}
 */
record ForwardJumps(List<String> current) {
    static final String USER_CHAIN = "DOCKER-USER";

    private static final String FORWARD = "FORWARD";
    private static final String TO_SKEP = "-j " + Firewall.FORWARD_CHAIN;
    private static final String TO_USER = "-j " + USER_CHAIN;

    boolean hasUserChain() {
        return current.contains("-N " + USER_CHAIN);
    }

    /** Returns the commands for {@code iptables-restore} that correct the jumps; empty if they are correct. */
    List<String> repairs() {
        List<String> commands = new ArrayList<>();
        if (!hasUserChain()) {
            return commands;
        }
        List<String> forward = rules(FORWARD);
        if (!forward.contains(TO_USER)) {
            // "iptables -F" removes this jump, and the engine does not add the jump again.
            commands.add("-I " + FORWARD + " 1 " + TO_USER);
            forward.add(0, TO_USER);
        }
        commands.addAll(place(FORWARD, forward, withoutJump(forward).indexOf(TO_USER) + 1));
        // Engines before 28.2 end the chain with RETURN, so no appended rule applies. Some of these engines also insert
        // the rules of each new network before Skep's jump in FORWARD.
        List<String> user = rules(USER_CHAIN);
        commands.addAll(place(USER_CHAIN, user, withoutJump(user).indexOf("-j RETURN")));
        return commands;
    }

    /** Returns the commands that delete the jumps. */
    List<String> deletions() {
        List<String> commands = new ArrayList<>(place(FORWARD, rules(FORWARD), -1));
        commands.addAll(place(USER_CHAIN, rules(USER_CHAIN), -1));
        return commands;
    }

    /** @param index the number of rules before the jump; -1 for no jump */
    private static List<String> place(String chain, List<String> rules, int index) {
        List<String> commands = new ArrayList<>();
        if (rules.indexOf(TO_SKEP) != index || rules.lastIndexOf(TO_SKEP) != index) {
            rules.stream().filter(TO_SKEP::equals).forEach(jump -> commands.add("-D " + chain + " " + jump));
            if (index >= 0) {
                commands.add("-I " + chain + " " + (index + 1) + " " + TO_SKEP);
            }
        }
        return commands;
    }

    private static List<String> withoutJump(List<String> rules) {
        return rules.stream().filter(rule -> !rule.equals(TO_SKEP)).toList();
    }

    private List<String> rules(String chain) {
        String prefix = "-A " + chain + " ";
        return new ArrayList<>(current.stream()
                .filter(rule -> rule.startsWith(prefix))
                .map(rule -> rule.substring(prefix.length()))
                .toList());
    }
}
