package org.skep.shell.commands.stack;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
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
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.listing.TableText;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Times;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.value.HumanDurations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack history}: lists the revisions of a stack, with their users and results. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack history")
@Needs(Permission.READ)
@StackScoped
@Command(name = "history", description = "List the revisions of a stack, newest first")
public final class StackHistory implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Mixin
    private ListOptions options = new ListOptions();

    private static final int CHANGE_WIDTH = 60;
    private static final int COMMIT_WIDTH = 7;

    private final Control control;
    private final InstantSource clock;

    @Activate
    public StackHistory(@Reference Control control) {
        this(control, InstantSource.system());
    }

    StackHistory(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        Instant now = clock.instant();
        boolean noTrunc = options.noTrunc();
        List<Column<StackRevision>> columns = List.of(
                Column.of("REVISION", "Revision", StackRevision::getNumber),
                Column.of("CREATED", "Created", revision -> HumanDurations.ago(revision.getCreatedAt(), now)),
                Column.of("BY", "By", revision -> revision.getBy().getUser()),
                Column.of(
                        "COMMIT",
                        "Commit",
                        revision -> shortCommit(revision.getRelease().getCommit(), noTrunc)),
                Column.of("DURATION", "Duration", StackHistory::duration),
                Column.of(
                        "RESULT",
                        "Result",
                        revision -> noTrunc ? result(revision) : TableText.truncate(result(revision), CHANGE_WIDTH)),
                Column.of(
                        "CHANGE",
                        "Change",
                        revision -> noTrunc
                                ? describeChange(revision)
                                : TableText.truncate(describeChange(revision), CHANGE_WIDTH)),
                Column.hidden(
                        "CREATED AT",
                        "CreatedAt",
                        revision -> TableText.timestamp(Times.instant(revision.getCreatedAt()))));
        return Outcome.table(columns, control.stacks().history(stack), options);
    }

    private static String shortCommit(String commit, boolean noTrunc) {
        return noTrunc ? commit : commit.substring(0, Math.min(COMMIT_WIDTH, commit.length()));
    }

    private static String duration(StackRevision revision) {
        if (!revision.getRelease().hasFinishedAt()) {
            return "";
        }
        Duration duration = Duration.between(
                Times.instant(revision.getCreatedAt()),
                Times.instant(revision.getRelease().getFinishedAt()));
        return GoDuration.print(duration.truncatedTo(ChronoUnit.SECONDS));
    }

    private static String result(StackRevision revision) {
        StackRelease release = revision.getRelease();
        String result = switch (release.getResult()) {
            case IN_PROGRESS -> "In progress";
            case SUCCEEDED -> "Succeeded";
            case FAILED -> "Failed";
            case ROLLED_BACK -> "Rolled back";
            case SUPERSEDED -> "Superseded";
            case ABORTED -> "Aborted";
            case UNKNOWN, UNRECOGNIZED -> "";
        };
        return release.getReason().isEmpty() ? result : result + ": " + release.getReason();
    }

    private static String describeChange(StackRevision revision) {
        String rollback = revision.getRollbackTo() == 0 ? "" : "rolled back to " + revision.getRollbackTo();
        String changes = revision.getNumber() == 1 ? "created" : StackChanges.summary(revision.getChangesList());
        return rollback.isEmpty() || changes.isEmpty() ? rollback + changes : rollback + "; " + changes;
    }
}
