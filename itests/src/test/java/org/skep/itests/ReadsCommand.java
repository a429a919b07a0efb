package org.skep.itests;

import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import picocli.CommandLine.Command;

/** Prints how many objects the store has read. A request for all metrics would itself read most objects. */
@Command(name = "reads")
public final class ReadsCommand implements ShellCommand {

    private final MetricSource store;

    public ReadsCommand(MetricSource store) {
        this.store = store;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.text(Long.toString(
                (long) store.metrics().stream().mapToDouble(Metric::value).sum()));
    }
}
