package org.skep.shell.commands.volume;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.listing.DataColumns;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.DataRowText;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code volume data}: prints the data table of services, of a stack or of the swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume data")
@Needs(Permission.READ)
@StackScoped
@Command(name = "data", description = "Show where data is, and what an update, a drain and a node failure do")
public final class VolumeDataCommand implements ShellCommand, Validatable {

    @Parameters(
            paramLabel = "SERVICE",
            description = "Service names or IDs (default: all)",
            completionCandidates = ServiceNames.class)
    private List<String> services = List.of();

    @Option(
            names = "--stack",
            paramLabel = "STACK",
            description = "Show the services of this stack",
            completionCandidates = StackNames.class)
    private String stack = "";

    @Mixin
    private ListOptions options = new ListOptions();

    @Spec
    private CommandSpec command;

    private final Control control;

    @Activate
    public VolumeDataCommand(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        if (!stack.isEmpty() && !services.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--stack cannot be combined with service names");
        }
    }

    @Override
    public Outcome run(Session session) {
        ListDataRowsRequest selection = ListDataRowsRequest.newBuilder()
                .addAllServices(services)
                .setStack(stack)
                .build();
        List<DataRowText> rows =
                control.volumes().data(selection).stream().map(DataRowText::new).toList();
        Outcome table = Outcome.table(DataColumns.all(options.noTrunc()), rows, options);
        // The other formats are for programs, and have the field Remedy.
        boolean isDefaultTable = !options.quiet() && List.of("", "table").contains(options.format());
        return isDefaultTable
                ? new Outcome.Several(List.of(table, new Outcome.Text(DataColumns.remedies(rows))), List.of())
                : table;
    }
}
