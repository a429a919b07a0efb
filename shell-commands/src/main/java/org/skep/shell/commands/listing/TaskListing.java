package org.skep.shell.commands.listing;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.LookupResult;
import org.skep.command.support.listing.FilterOption;
import org.skep.control.Control;
import org.skep.protocol.Task;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.budget.OutputSize;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin with the flags and output of the {@code ps} commands. */
public final class TaskListing {

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> TaskTableFormat.keys(node -> node));

    @Option(names = "--no-resolve", description = "Do not map IDs to names")
    private boolean noResolve;

    /** @param lookup returns the tasks for one reference */
    public Outcome print(
            Control control,
            MemoryBudget budget,
            List<String> references,
            Function<String, List<Task>> lookup,
            Instant now) {
        Map<String, String> nodeIdsByName = new HashMap<>();
        Predicate<Task> matches = filter.toPredicate(TaskTableFormat.keys(node -> nodeIdsByName.computeIfAbsent(
                node, name -> control.nodes().get(name).getId())));
        LookupResult<List<Task>> found = LookupResult.of(references, lookup);
        if (found.objects().isEmpty()) {
            return new Outcome.Several(List.of(), found.failures());
        }
        List<Task> tasks =
                found.objects().stream().flatMap(List::stream).filter(matches).toList();
        TaskTableFormat table = new TaskTableFormat(now, control.nodes().list(), !noResolve);
        // The shell counts a table only while printing it, and sorting the rows also needs memory for each task.
        return found.outcome(budget.reserve(
                tasks,
                OutputSize.ofTable(tasks.size()),
                () -> table.print(tasks.stream().distinct().toList(), options)));
    }
}
