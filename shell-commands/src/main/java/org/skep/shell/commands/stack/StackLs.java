package org.skep.shell.commands.stack;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.stack.StackSource;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code stack ls}: lists stacks. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"stack ls", "stack list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List stacks")
public final class StackLs implements ShellCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    private record Row(String name, long services) {}

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<StackSource> sources = new CopyOnWriteArrayList<>();

    private final Control control;

    @Activate
    public StackLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Map<String, Long> serviceCountsByStack = control.services().list().stream()
                .map(service -> service.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, ""))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.groupingBy(name -> name, HashMap::new, Collectors.counting()));
        List<Column<Row>> columns = new ArrayList<>(
                List.of(Column.of("NAME", "Name", Row::name), Column.of("SERVICES", "Services", Row::services)));
        for (StackSource source : sources) {
            StackSource.Listing listing = source.list(options);
            listing.stacks().stream()
                    .filter(control.scope()::includes)
                    .forEach(name -> serviceCountsByStack.putIfAbsent(name, 0L));
            // The table has Docker's columns as long as the source is unused.
            listing.columns()
                    .forEach(column -> columns.add(new Column<>(
                            column.header(),
                            column.field(),
                            column.shown() && !listing.stacks().isEmpty(),
                            row -> column.value().apply(row.name()))));
        }
        List<Row> rows = serviceCountsByStack.entrySet().stream()
                .map(stack -> new Row(stack.getKey(), stack.getValue()))
                .sorted(Comparator.comparing(Row::name, new NaturalOrder()))
                .toList();
        return Outcome.table(columns, rows, options);
    }
}
