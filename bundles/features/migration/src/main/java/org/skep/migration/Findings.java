package org.skep.migration;

import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.Set;
import org.skep.api.SkepException;

/** Collects the refusals and warnings of all checks, so that one run reports all of them. */
final class Findings {
    private final Set<String> refusals = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    void refuse(String problem) {
        refusals.add(problem);
    }

    void refuse(String problem, String hint) {
        refuse(problem + " (" + hint + ")");
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Turns the error of a check into a refusal. */
    void attempt(String subject, Runnable check) {
        try {
            check.run();
        } catch (SkepException e) {
            refuse(subject + ": " + e.line());
        }
    }

    boolean hasRefusals() {
        return !refusals.isEmpty();
    }

    /** For a check that runs after services have stopped. */
    void requireNone(String operation) {
        if (hasRefusals()) {
            throw SkepException.state(
                    "MIGRATION_FAILED", "cannot " + operation + ": " + String.join("; ", refusals), "");
        }
    }

    /**
     * Prints all findings.
     *
     * @throws SkepException {@code MIGRATION_REFUSED} if there are refusals
     */
    void report(String operation, PrintStream err) {
        warnings.forEach(warning -> err.println("warning: " + warning));
        refusals.forEach(refusal -> err.println("refused: " + refusal));
        err.flush();
        if (hasRefusals()) {
            throw SkepException.state(
                    "MIGRATION_REFUSED",
                    "cannot " + operation + ": " + refusals.size() + (refusals.size() == 1 ? " problem" : " problems")
                            + "; no service was stopped",
                    "fix the problems above, and run the command again");
        }
    }
}
