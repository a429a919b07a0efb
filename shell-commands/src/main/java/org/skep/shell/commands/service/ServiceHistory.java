package org.skep.shell.commands.service;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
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
import org.skep.command.support.field.SpecChanges;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Times;
import org.skep.protocol.control.RevisionList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.value.HumanDurations;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service history}: lists a service's revisions and the users who made them. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service history")
@Needs(Permission.READ)
@StackScoped
@Command(name = "history", description = "List the revisions of a service, newest first")
public final class ServiceHistory implements ShellCommand {

    private static final int CHANGE_WIDTH = 60;

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String service;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final InstantSource clock;

    private record Row(Revision revision, boolean current, String change) {}

    @Activate
    public ServiceHistory(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ServiceHistory(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        Instant now = clock.instant();
        boolean noTrunc = options.noTrunc();
        boolean markCurrent = !options.quiet()
                && (options.format().isEmpty() || options.format().startsWith("table"));
        List<Column<Row>> columns = List.of(
                Column.of(
                        "REVISION",
                        "Revision",
                        row -> row.revision.getNumber() + (row.current && markCurrent ? " *" : "")),
                Column.of(
                        "CREATED",
                        "Created",
                        row -> HumanDurations.ago(row.revision.getMeta().getCreatedAt(), now)),
                Column.of("BY", "By", row -> formatRequester(row.revision.getBy(), noTrunc)),
                Column.of(
                        "CHANGE", "Change", row -> noTrunc ? row.change : TableText.truncate(row.change, CHANGE_WIDTH)),
                Column.hidden("CURRENT", "Current", Row::current),
                Column.hidden(
                        "CREATED AT",
                        "CreatedAt",
                        row -> TableText.timestamp(
                                Times.instant(row.revision.getMeta().getCreatedAt()))));
        return Outcome.table(
                columns,
                rows(control.leader()
                        .list(
                                leader -> leader.getServiceHistory(LeaderStub.reference(service)),
                                RevisionList::getRevisionsList)),
                options);
    }

    private static String formatRequester(Requester requester, boolean noTrunc) {
        if (requester.getUser().isEmpty()) {
            return requester.getPlugin().isEmpty() ? "(the swarm)" : "(plugin " + requester.getPlugin() + ")";
        }
        return requester.getUser()
                + (requester.getPlugin().isEmpty() ? "" : " (plugin " + requester.getPlugin() + ")")
                + (noTrunc && !requester.getOrigin().isEmpty() ? " from " + requester.getOrigin() : "");
    }

    private static List<Row> rows(List<Revision> newestFirst) {
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            Revision revision = newestFirst.get(i);
            List<String> changes = new ArrayList<>();
            if (revision.getRollbackTo() > 0) {
                changes.add("rolled back to " + revision.getRollbackTo());
            }
            if (i + 1 < newestFirst.size()) {
                changes.addAll(SpecChanges.between(newestFirst.get(i + 1).getSpec(), revision.getSpec()));
            } else if (revision.getNumber() == 1) {
                changes.add("created");
            }
            rows.add(new Row(revision, i == 0, String.join(", ", changes)));
        }
        return rows;
    }
}
