package org.skep.shell.commands.service;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.DataChanges;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.DataRowText;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.control.ExplanationList;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service explain}: shows the reasons for each task's placement and state. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service explain")
@Needs(Permission.READ)
@StackScoped
@Command(name = "explain", description = "Explain the placement and state of the tasks of services")
public final class ServiceExplain implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "SERVICE",
            description = "Service names or IDs",
            completionCandidates = ServiceNames.class)
    private List<String> services;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public ServiceExplain(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<Explanation> explanations = services.stream()
                .distinct()
                .flatMap(service -> Stream.concat(explainTasks(service), explainData(service)))
                .toList();
        List<Column<Explanation>> columns = List.of(
                Column.of("ID", "ID", explanation -> TableText.shortId(explanation.getTask(), options.noTrunc())),
                Column.of("TASK", "Task", Explanation::getSubject),
                Column.of("WHY", "Why", explanation -> String.join("; ", explanation.getReasonsList())));
        return Outcome.table(columns, explanations, options);
    }

    private Stream<Explanation> explainTasks(String service) {
        return control
                .leader()
                .list(
                        leader -> leader.explainService(LeaderStub.reference(service)),
                        ExplanationList::getExplanationsList)
                .stream();
    }

    /** Leaves out the remedies, because a task that waits has its own. */
    private Stream<Explanation> explainData(String service) {
        return DataChanges.currentRows(control, service).stream()
                .map(DataRowText::new)
                .map(row -> Explanation.newBuilder()
                        .setSubject(row.service())
                        .addReasons("uses " + row.summary())
                        .build());
    }
}
