package org.skep.command.support.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.field.SpecChanges;
import org.skep.command.support.service.WaitOptions;
import org.skep.control.Stacks;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.rules.OnDemandJobs;

/** Formats the changes to the objects of a stack. */
public final class StackChanges {

    private StackChanges() {}

    static boolean isChange(StackChange change) {
        return change.getAction() != Action.NONE;
    }

    public static boolean hasChanges(List<StackChange> changes) {
        return changes.stream().anyMatch(StackChanges::isChange);
    }

    /** Returns the output of a diff or a dry run. */
    public static Outcome diffOutcome(List<StackChange> changes) {
        return new Outcome.Text(hasChanges(changes) ? diffLines(changes) : List.of("No change"));
    }

    /** Returns what a rollback restores, and then what the rollback keeps. */
    public static List<String> rollbackLines(List<StackChange> changes) {
        List<String> lines = new ArrayList<>(hasChanges(changes) ? diffLines(changes) : List.of("No change"));
        for (StackChange change : changes) {
            if (!change.getNote().isEmpty()) {
                List<String> fields = SpecChanges.between(
                        withoutImageLabel(change.getBefore()), withoutImageLabel(change.getAfter()));
                lines.add(change.getNote() + (fields.isEmpty() ? "" : ": " + String.join(", ", fields)));
            }
        }
        return lines;
    }

    public static void warnAboutRestoredSecrets(List<StackChange> changes, Session session) {
        changes.stream()
                .filter(change -> change.getNoun().equals("secret") && change.getAction() == Action.UPDATE)
                .forEach(secret -> session.err()
                        .println("WARNING! secret " + secret.getName()
                                + " returns to the content that a deploy has replaced"));
    }

    /** Returns a row for each changed object. */
    public static Outcome table(List<StackChange> changes, ListOptions options) {
        return Outcome.table(
                List.of(
                        Column.of("NAME", "Name", StackChange::getName),
                        Column.of("KIND", "Kind", StackChange::getNoun),
                        Column.of(
                                "ACTION",
                                "Action",
                                change -> change.getAction().name().toLowerCase(Locale.ROOT)),
                        Column.of("RESTARTS", "Restarts", StackChange::getRestarts),
                        Column.of("CHANGES", "Changes", change -> String.join("; ", changedFields(change)))),
                changes.stream().filter(StackChanges::isChange).toList(),
                options);
    }

    /** Prints the applied changes, and waits for the stack to converge. */
    public static Outcome printAndWait(
            String stack,
            List<StackChange> changes,
            WaitOptions waitOptions,
            Session session,
            WaitOptions.WaitAction wait)
            throws InterruptedException {
        printWarnings(changes, session);
        List<String> steps = progressLines(changes);
        return waitOptions.printAndWait(
                session,
                steps.isEmpty() ? "Stack " + stack + " has not changed" : String.join("\n", steps),
                "stack",
                stack,
                wait);
    }

    public static void printWarnings(List<StackChange> changes, Session session) {
        changes.stream()
                .flatMap(change -> Stream.of(change.getWarning(), jobWarning(change), modeWarning(change)))
                .filter(warning -> !warning.isEmpty())
                .forEach(warning -> session.err().println("WARNING! " + warning));
    }

    private static String modeWarning(StackChange change) {
        return change.getAction() == Action.UPDATE
                        && change.getBefore().getModeCase() != change.getAfter().getModeCase()
                ? "service " + change.getName() + " changes its mode, so it is replaced, and loses its revision history"
                : "";
    }

    private static String jobWarning(StackChange change) {
        if (change.getAction() != Action.UPDATE) {
            return "";
        }
        if (OnDemandJobs.isUnscheduled(change.getAfter())) {
            return "job " + change.getName() + " has no schedule any more, so only \"service run\" starts the job;"
                    + " to run the job with each change, set the label skep.on-demand=false";
        }
        if (OnDemandJobs.losesSchedule(change.getBefore(), change.getAfter())) {
            return "job " + change.getName() + " has no schedule any more, and now runs continuously, as a service;"
                    + " to keep it a job, set x-skep.on-demand to true";
        }
        return OnDemandJobs.isSuspended(change.getBefore()) && !OnDemandJobs.isSuspended(change.getAfter())
                ? "the schedule of job " + change.getName() + " was suspended, and is resumed; to keep it suspended,"
                        + " set x-skep.schedule.suspend"
                : "";
    }

    /** Returns one line for each changed object, in Docker's format. */
    public static List<String> progressLines(List<StackChange> changes) {
        return changes.stream()
                .filter(StackChanges::isChange)
                .map(change -> switch (change.getAction()) {
                            case CREATE -> "Creating ";
                            case REMOVE -> "Removing ";
                            default -> "Updating ";
                        }
                        + change.getNoun() + " " + change.getName())
                .toList();
    }

    /** Returns each changed object with its changed fields. */
    public static List<String> diffLines(List<StackChange> changes) {
        List<String> lines = new ArrayList<>();
        for (StackChange change :
                changes.stream().filter(StackChanges::isChange).toList()) {
            String sign = switch (change.getAction()) {
                case CREATE -> "+ ";
                case REMOVE -> "- ";
                default -> "~ ";
            };
            lines.add(sign + change.getNoun() + " " + change.getName()
                    + (change.getRestarts() ? " (its tasks are replaced)" : ""));
            changedFields(change).forEach(field -> lines.add("    " + field));
        }
        return lines;
    }

    /**
     * Returns a one-line summary for {@code stack history}. A created or removed object is shown as, for example,
     * {@code service-add web} or {@code network-rm backend}.
     */
    public static String summary(List<StackChange> changes) {
        return changes.stream()
                .map(change -> switch (change.getAction()) {
                    case CREATE -> change.getNoun() + "-add " + change.getName();
                    case REMOVE -> change.getNoun() + "-rm " + change.getName();
                    default -> {
                        List<String> fields = changedFields(change);
                        yield change.getName() + (fields.isEmpty() ? "" : ": " + String.join(", ", fields));
                    }
                })
                .collect(Collectors.joining("; "));
    }

    private static List<String> changedFields(StackChange change) {
        return change.getAction() == Action.UPDATE && change.hasBefore()
                ? SpecChanges.between(withoutImageLabel(change.getBefore()), withoutImageLabel(change.getAfter()))
                : List.of();
    }

    /** Removes the {@code com.docker.stack.image} label, so that a changed image is not listed twice. */
    private static ServiceSpec withoutImageLabel(ServiceSpec spec) {
        ServiceSpec.Builder builder = spec.toBuilder();
        builder.getAnnotationsBuilder().removeLabels(Stacks.IMAGE_LABEL);
        return builder.build();
    }
}
