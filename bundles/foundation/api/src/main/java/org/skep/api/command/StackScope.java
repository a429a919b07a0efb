package org.skep.api.command;

import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.text.Wildcards;

/**
 * The stacks that a user may see and change.
 *
 * @param patterns names of stacks, in which {@code *} stands for any text; empty if the user is not limited
 */
public record StackScope(List<String> patterns) {

    /** The scope of a user who is not limited, and of the daemon. */
    public static final StackScope ALL = new StackScope(List.of());

    public StackScope {
        patterns = List.copyOf(patterns);
    }

    public boolean isLimited() {
        return !patterns.isEmpty();
    }

    /** @param stack empty for an object outside any stack, which no limited scope includes */
    public boolean includes(String stack) {
        return !isLimited()
                || (!stack.isEmpty() && patterns.stream().anyMatch(pattern -> Wildcards.matches(pattern, stack)));
    }

    /** @throws SkepException {@code FORBIDDEN} unless the scope includes the stack */
    public void require(String stack) {
        if (!includes(stack)) {
            throw forbidden("use stack " + stack.replaceAll("\\p{Cntrl}", "?"));
        }
    }

    /**
     * Returns the error for an action that a limited user may not perform.
     *
     * @param action follows the word "cannot"
     */
    public SkepException forbidden(String action) {
        return SkepException.user(
                ErrorCodes.FORBIDDEN,
                "cannot " + action + ": you are limited to the stacks " + this,
                "an admin can change the limit with \"user update\"");
    }

    @Override
    public String toString() {
        return String.join(", ", patterns);
    }
}
