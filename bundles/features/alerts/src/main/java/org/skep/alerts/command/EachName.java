package org.skep.alerts.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.skep.api.SkepException;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;

/** Applies a change to each argument of a command. */
final class EachName {

    private EachName() {}

    /** Like {@link #update}, for a change that removes the resource with the name. */
    static Outcome remove(
            Swarm swarm,
            ResourceType<?> type,
            List<String> names,
            IfExistsOption ifExists,
            BiConsumer<SwarmTransaction, String> removal)
            throws InterruptedException {
        SwarmView view = swarm.view();
        return update(
                swarm,
                ifExists.select(
                        names,
                        name -> view.resources(type).stream()
                                .anyMatch(resource -> resource.name().equals(name))),
                removal);
    }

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
