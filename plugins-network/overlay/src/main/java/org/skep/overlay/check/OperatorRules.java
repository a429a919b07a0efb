package org.skep.overlay.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;

/**
 * Examines the rules of {@code DOCKER-USER}, and of the chains that it jumps to.
 *
 * @param listing the output of {@code iptables -S}
 */
record OperatorRules(List<String> listing) {
    private static final String USER_CHAIN = "DOCKER-USER";
    private static final Pattern OPTION = Pattern.compile("(! )?(--?[a-z][\\w-]*) (\"[^\"]*\"|\\S+)");

    /** Whether a rule applies to none, some or all of the packets in question. */
    private enum Match {
        NONE,
        SOME,
        ALL;

        static Match of(boolean all) {
            return all ? ALL : NONE;
        }

        Match negate() {
            return this == SOME ? SOME : of(this == NONE);
        }
    }

    private record Option(boolean negated, String name, String value) {}

    /** Returns a rule that can drop new connections between the tasks of a network. */
    Optional<String> findDrop(String bridge, Cidr subnet) {
        return findDrop(USER_CHAIN, bridge, subnet);
    }

    private Optional<String> findDrop(String chain, String bridge, Cidr subnet) {
        for (String rule : rules(chain)) {
            Match match = options(rule)
                    .map(option ->
                            option.negated() ? match(option, bridge, subnet).negate() : match(option, bridge, subnet))
                    .min(Match::compareTo)
                    .orElse(Match.ALL);
            String target = target(rule);
            if (match == Match.ALL && target.matches("ACCEPT|RETURN|SKEP")) {
                return Optional.empty();
            }
            Optional<String> drop =
                    target.matches("DROP|REJECT") ? Optional.of(rule) : findDrop(target, bridge, subnet);
            if (match != Match.NONE && drop.isPresent()) {
                return drop;
            }
        }
        return Optional.empty();
    }

    private static Match match(Option option, String bridge, Cidr subnet) {
        String value = option.value();
        return switch (option.name()) {
            case "-m", "-j", "-g", "--comment", "--reject-with" -> Match.ALL;
            case "-i", "-o" ->
                Match.of(value.endsWith("+") ? bridge.startsWith(value.replace("+", "")) : bridge.equals(value));
            case "-s", "-d" ->
                Cidr.parse(value)
                        .filter(range -> range.contains(subnet) || !range.overlaps(subnet))
                        .map(range -> Match.of(range.contains(subnet)))
                        .orElse(Match.SOME);
            // A connection to a virtual IP has the state DNAT.
            case "--ctstate", "--state" ->
                value.contains("NEW") ? Match.ALL : value.contains("DNAT") ? Match.SOME : Match.NONE;
            default -> Match.SOME;
        };
    }

    /** Returns a rule that names the port as the destination. The rules see only the target port of a published port. */
    Optional<String> findDestinationPort(int port) {
        Predicate<String> covers = range -> range.matches("\\d+(:\\d+)?")
                && Integer.parseInt(range.replaceFirst(":.*", "")) <= port
                && Integer.parseInt(range.replaceFirst(".*:", "")) >= port;
        return reachableRules(USER_CHAIN)
                .filter(rule -> options(rule)
                        .filter(option -> !option.negated() && option.name().matches("--dports?"))
                        .anyMatch(option -> Stream.of(option.value().split(",")).anyMatch(covers)))
                .findFirst();
    }

    /** iptables permits no cycle of jumps. */
    private Stream<String> reachableRules(String chain) {
        return rules(chain).stream().flatMap(rule -> Stream.concat(Stream.of(rule), reachableRules(target(rule))));
    }

    private List<String> rules(String chain) {
        return listing.stream()
                .filter(rule -> rule.startsWith("-A " + chain + " "))
                .toList();
    }

    private static String target(String rule) {
        return options(rule)
                .filter(option -> option.name().matches("-[jg]"))
                .map(Option::value)
                .findFirst()
                .orElse("");
    }

    private static Stream<Option> options(String rule) {
        return OPTION.matcher(rule)
                .results()
                .map(found -> new Option(found.group(1) != null, found.group(2), found.group(3)));
    }
}
