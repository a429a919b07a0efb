package org.skep.command.support.progress;

import org.skep.api.command.Outcome;
import org.skep.protocol.control.InterruptionPlan;

/** Formats the result of a dry run that could interrupt services. */
public final class Interruptions {

    private Interruptions() {}

    public static Outcome describe(InterruptionPlan plan) {
        return plan.getLinesCount() == 0
                ? Outcome.text("no service is interrupted")
                : new Outcome.Text(plan.getLinesList());
    }
}
