package org.skep.alerts.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;

/** Applies a change to each argument of a command. */
final class EachName {

    private EachName() {}

    /** Prints each name whose change succeeded. Continues after a failure, as {@link Outcome#each} does. */
    static Outcome update(Swarm swarm, List<String> names, BiConsumer<SwarmTransaction, String> change)
            throws InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        List<SkepException> failures = new ArrayList<>();
        for (String name : names) {
            try {
                swarm.update(tx -> change.accept(tx, name));
                outcomes.add(Outcome.text(name));
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        return new Outcome.Several(outcomes, failures);
    }
}
