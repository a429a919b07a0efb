package org.skep.docker.api.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.control.access.Permission;

/**
 * One kind of call, and who may make it.
 *
 * @param pattern its path, where {@code {}} stands for any step, and {@code {*}} for one or more
 * @param since the first version 1.x that has it
 */
record Route(String method, List<String> pattern, int since, Permission permission, Action action) {

    private static final String ONE = "{}";
    private static final String MANY = "{*}";

    /** What the path has in the place of the braces; empty if it is another path. */
    Optional<List<String>> match(List<String> steps) {
        List<String> found = new ArrayList<>();
        int at = 0;
        for (int i = 0; i < pattern.size(); i++) {
            String wanted = pattern.get(i);
            // What follows the name has as many steps as the pattern.
            int taken = wanted.equals(MANY) ? steps.size() - at - (pattern.size() - i - 1) : 1;
            if (taken < 1 || at + taken > steps.size()) {
                return Optional.empty();
            }
            String step = taken == 1 ? steps.get(at) : String.join("/", steps.subList(at, at + taken));
            if (wanted.equals(ONE) || wanted.equals(MANY)) {
                found.add(step);
            } else if (!wanted.equals(step)) {
                return Optional.empty();
            }
            at += taken;
        }
        return at == steps.size() ? Optional.of(found) : Optional.empty();
    }
}
