package org.skep.itests.cluster.soak;

import java.util.List;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.store.Store;
import org.skep.store.Table;
import org.skep.store.View;
import picocli.CommandLine.Command;

/** Prints the number of objects in a manager's store. No shipped command lists all revisions and plug-in resources. */
@Command(name = "objects")
public final class ObjectsCommand implements ShellCommand {

    private final Store store;

    public ObjectsCommand(Store store) {
        this.store = store;
    }

    @Override
    public Outcome run(Session session) {
        View view = store.view();
        List<Table<?>> tables = List.of(
                view.nodes(),
                view.services(),
                view.tasks(),
                view.networks(),
                view.volumes(),
                view.secrets(),
                view.configs(),
                view.revisions(),
                view.pluginResources());
        return Outcome.text(
                Integer.toString(tables.stream().mapToInt(Table::size).sum()));
    }
}
