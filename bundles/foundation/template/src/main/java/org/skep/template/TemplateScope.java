package org.skep.template;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The value of dot and the variables at one point of a template, with a link to the enclosing scope. */
record TemplateScope(
        Object root, Object dot, Map<String, Object> variables, Optional<TemplateScope> outer, RenderBudget budget) {

    static TemplateScope of(Object data) {
        TemplateScope scope = new TemplateScope(data, data, new HashMap<>(), Optional.empty(), new RenderBudget());
        scope.declare("$", data);
        return scope;
    }

    /** Creates a nested scope. */
    TemplateScope with(Object newDot) {
        budget.spend(1);
        return new TemplateScope(root, newDot, new HashMap<>(), Optional.of(this), budget);
    }

    void write(String text, StringBuilder out) {
        budget.spend(text.length());
        out.append(text);
    }

    void declare(String name, Object value) {
        variables.put(name, value);
    }

    void assign(String name, Object value) {
        owner(name).put(name, value);
    }

    Object variable(String name) {
        return owner(name).get(name);
    }

    /** Returns the variables of the innermost scope that declares the name. */
    private Map<String, Object> owner(String name) {
        for (TemplateScope scope = this; ; scope = scope.outer.orElseThrow(() -> unknown(name))) {
            if (scope.variables.containsKey(name)) {
                return scope.variables;
            }
        }
    }

    private static RuntimeException unknown(String name) {
        return TemplateLexer.invalid("unknown variable " + name);
    }

    Object field(Object owner, String name) {
        if (owner == null || owner instanceof MissingField) {
            return owner;
        }
        if (!(owner instanceof Map<?, ?> map)) {
            throw TemplateLexer.invalid("'." + name + "' is used on a value that has no fields");
        }
        if (map.containsKey(name)) {
            return map.get(name);
        }
        // Ignore case only for the root object and for Fields. Other maps may hold user data, such as labels, whose
        // keys are case-sensitive and may be missing.
        boolean hasFixedFields = owner == root || owner instanceof Fields;
        Optional<?> matchingKey = hasFixedFields ? findIgnoringCase(map, name) : Optional.empty();
        if (matchingKey.isPresent()) {
            return map.get(matchingKey.get());
        }
        MissingField absent = new MissingField(name, map);
        if (owner instanceof Fields) {
            throw absent.toException();
        }
        return owner == root ? absent : null;
    }

    /**
     * Finds a field regardless of case, because some JSON field names ({@code Id}, {@code time}) differ in case from
     * Docker's template fields ({@code ID}, {@code Time}).
     */
    private static Optional<?> findIgnoringCase(Map<?, ?> map, String name) {
        return Character.isUpperCase(name.charAt(0))
                ? map.keySet().stream()
                        .filter(key -> name.equalsIgnoreCase(key.toString()))
                        .findFirst()
                : Optional.empty();
    }
}
