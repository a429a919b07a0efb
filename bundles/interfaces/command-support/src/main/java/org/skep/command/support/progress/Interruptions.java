package org.skep.command.support.progress;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.command.Outcome;
import org.skep.protocol.control.InterruptionPlan;

/** Formats the result of a dry run that could interrupt services. */
public final class Interruptions {

    private Interruptions() {}

    public static Outcome describe(InterruptionPlan plan) {
        List<String> lines =
                new ArrayList<>(plan.getLinesCount() == 0 ? List.of("no service is interrupted") : plan.getLinesList());
        lines.addAll(plan.getLeftDataList());
        return new Outcome.Text(lines);
    }
}
