package org.skep.template;

import org.skep.api.SkepException;

/** Limits the cost of one rendering, because a short template can produce unbounded output or iterations. */
final class RenderBudget {

    /** The maximum sum of characters and iterations. Any useful template needs far less. */
    private static final long MAX_COST = 8 << 20;

    private long spent;

    /** @throws SkepException {@code TEMPLATE_TOO_COSTLY} if the budget is exceeded */
    void spend(long amount) {
        spent += amount;
        checkLimit(spent);
    }

    /** Rejects a single operation that would exceed the budget, before it starts. */
    static void checkLimit(long amount) {
        if (amount > MAX_COST) {
            throw SkepException.user(
                    "TEMPLATE_TOO_COSTLY", "invalid template: it produces too much output", "use a simpler template");
        }
    }
}
