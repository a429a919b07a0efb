package org.skep.sandbox;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The options and operands of one command. */
record Arguments(Map<String, List<String>> options, List<String> operands) {

    static Arguments parse(List<String> words, Set<String> flags, Set<String> valueOptions) throws SandboxException {
        Map<String, List<String>> options = new HashMap<>();
        List<String> operands = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (word.equals("--")) {
                operands.addAll(rest);
                break;
            }
            if (!word.matches("(?s)-.+")) {
                operands.add(word);
                continue;
            }
            String[] parts = word.replaceFirst("^--?", "").split("=", 2);
            String name = parts[0];
            String value;
            if (valueOptions.contains(name)) {
                value = parts.length > 1 ? parts[1] : rest.poll();
                if (value == null || value.isEmpty()) {
                    throw SandboxException.usage("option " + name + " requires an argument");
                }
            } else if (!flags.contains(name)) {
                throw SandboxException.usage("unknown option: " + name);
            } else if (parts.length > 1) {
                throw SandboxException.usage("option " + name + " does not take an argument");
            } else {
                value = "";
            }
            options.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
        }
        return new Arguments(options, operands);
    }

    static void requireNone(List<String> words) throws SandboxException {
        if (!words.isEmpty()) {
            throw SandboxException.usage("unexpected argument '" + words.getFirst() + "'");
        }
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    Optional<String> last(String option) {
        return Optional.ofNullable(options.get(option)).map(List::getLast);
    }
}
