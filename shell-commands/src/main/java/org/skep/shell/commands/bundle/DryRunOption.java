package org.skep.shell.commands.bundle;

import java.util.List;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.plugins.BundleChange;
import picocli.CommandLine.Option;

/** Mixin for {@code --dry-run}. Prints the plan of a bundle change, and applies the change unless the flag is set. */
public final class DryRunOption {

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    Outcome apply(BundleChange change, Session session) throws InterruptedException {
        List<String> plan = change.plan();
        if (dryRun) {
            return Outcome.text(plan.toArray(String[]::new));
        }
        plan.forEach(session.out()::println);
        session.out().flush();
        return Outcome.text(change.apply().toArray(String[]::new));
    }
}
