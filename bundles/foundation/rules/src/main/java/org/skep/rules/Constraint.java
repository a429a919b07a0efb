package org.skep.rules;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.network.Cidr;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;

/**
 * A placement constraint, such as {@code node.labels.zone==east}. Values are compared in full and case-insensitively,
 * without wildcards. An unset label matches the empty value. No node meets a constraint with an unknown key.
 */
public record Constraint(String key, Operator operator, String value) {

    private static final Pattern KEY = Pattern.compile("[a-zA-Z_][a-zA-Z0-9\\-_.]+");
    private static final Pattern INVALID_CHARACTER = Pattern.compile("[^a-zA-Z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]");
    private static final Set<String> ROLES = Set.of("manager", "worker");
    private static final String NODE_LABELS = "node.labels.";
    private static final String ENGINE_LABELS = "engine.labels.";

    /** The comparison between the node's value and the constraint's value. */
    public enum Operator {
        EQUAL("=="),
        NOT_EQUAL("!=");

        private final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }
    }

    /** @throws InvalidConstraintException for the first invalid expression */
    public static List<Constraint> parseAll(List<String> expressions) {
        return expressions.stream().map(Constraint::parse).toList();
    }

    /** @throws InvalidConstraintException if the expression is invalid */
    public static Constraint parse(String expression) {
        int equalIndex = expression.indexOf(Operator.EQUAL.symbol);
        int notEqualIndex = expression.indexOf(Operator.NOT_EQUAL.symbol);
        if (equalIndex < 0 && notEqualIndex < 0) {
            throw new InvalidConstraintException(expression, "expected KEY==VALUE or KEY!=VALUE");
        }
        Operator operator = equalIndex >= 0 && (notEqualIndex < 0 || equalIndex < notEqualIndex)
                ? Operator.EQUAL
                : Operator.NOT_EQUAL;
        int operatorIndex = operator == Operator.EQUAL ? equalIndex : notEqualIndex;
        String key = expression.substring(0, operatorIndex).strip();
        String value =
                expression.substring(operatorIndex + operator.symbol.length()).strip();
        if (!KEY.matcher(key).matches()) {
            throw new InvalidConstraintException(
                    expression, "the key has to be a letter or '_' followed by letters, digits, '-', '_' or '.'");
        }
        Matcher invalidCharacter = INVALID_CHARACTER.matcher(value);
        if (invalidCharacter.find()) {
            throw new InvalidConstraintException(
                    expression,
                    "'" + invalidCharacter.group().replaceAll("\\p{Cntrl}", "?")
                            + "' is not allowed in a value: use letters from a to z, digits, spaces and any of"
                            + " :-_.*()?+[]\\^$|/");
        }
        Constraint constraint = new Constraint(key, operator, value);
        if (value.isEmpty() && !constraint.hasKeyPrefix(NODE_LABELS) && !constraint.hasKeyPrefix(ENGINE_LABELS)) {
            throw new InvalidConstraintException(expression, "the value is missing");
        }
        return constraint;
    }

    /** Whether a node meets all constraints. */
    public static boolean allMet(List<Constraint> constraints, Node node) {
        for (Constraint constraint : constraints) {
            if (!constraint.metBy(node)) {
                return false;
            }
        }
        return true;
    }

    public boolean metBy(Node node) {
        NodeDescription description = node.getDescription();
        return switch (lower(key)) {
            case "node.id" -> matchesValue(node.getId());
            case "node.hostname" -> matchesValue(description.getHostname());
            case "node.ip" -> matchesAddress(node.getStatus().getAddr());
            case "node.role" -> matchesValue(node.getRole() == NodeRole.NODE_ROLE_MANAGER ? "manager" : "worker");
            case "node.platform.os" -> matchesValue(description.getPlatform().getOs());
            case "node.platform.arch" -> matchesValue(description.getPlatform().getArchitecture());
            default -> matchesLabel(node);
        };
    }

    /**
     * Returns a description of the expected value if the constraint's value is invalid for its key, or empty if the
     * value is valid.
     */
    public Optional<String> rightValue() {
        return switch (lower(key)) {
            case "node.ip" ->
                range().isPresent()
                        ? Optional.empty()
                        : Optional.of("an address such as 10.0.0.1, or a network such as 10.0.0.0/8");
            case "node.role" -> ROLES.contains(lower(value)) ? Optional.empty() : Optional.of("manager or worker");
            default -> Optional.empty();
        };
    }

    private boolean matchesLabel(Node node) {
        if (hasKeyPrefix(NODE_LABELS)) {
            String label = key.substring(NODE_LABELS.length());
            return matchesValue(node.getSpec().getAnnotations().getLabelsMap().getOrDefault(label, ""));
        }
        if (hasKeyPrefix(ENGINE_LABELS)) {
            String label = key.substring(ENGINE_LABELS.length());
            return matchesValue(node.getDescription().getEngine().getLabelsMap().getOrDefault(label, ""));
        }
        return false;
    }

    private boolean hasKeyPrefix(String prefix) {
        return key.length() > prefix.length() && key.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private boolean matchesValue(String actual) {
        return (operator == Operator.EQUAL) == actual.equalsIgnoreCase(value);
    }

    private boolean matchesAddress(String actual) {
        return range().map(range -> (operator == Operator.EQUAL)
                        == Cidr.parseAddress(actual).filter(range::contains).isPresent())
                .orElse(false);
    }

    private Optional<Cidr> range() {
        return Cidr.parse(value).or(() -> Cidr.parseAddress(value));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return key + operator.symbol + value;
    }
}
