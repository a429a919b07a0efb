package org.skep.shell.commands.content;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.protocol.value.HumanDurations;
import org.skep.shell.commands.listing.LabelColumns;
import picocli.CommandLine.Mixin;

/** Mixin that lists secrets or configs. */
public final class ContentListing {

    private static final FilterKeys<ContentSummary> FILTER_KEYS = new FilterKeys<ContentSummary>()
            .prefix("id", ContentSummary::id)
            .label("label", ContentSummary::labels)
            .prefix("name", ContentSummary::name)
            .key("names", (content, name) -> content.name().equals(name));

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> FILTER_KEYS);

    /** @param contents called after the filters have been checked */
    public Outcome print(Supplier<Stream<ContentSummary>> contents, boolean showDriver, Instant now) {
        Predicate<ContentSummary> matches = filter.toPredicate(FILTER_KEYS);
        List<Column<ContentSummary>> columns = new ArrayList<>(
                List.of(Column.of("ID", "ID", ContentSummary::id), Column.of("NAME", "Name", ContentSummary::name)));
        if (showDriver) {
            columns.add(Column.of("DRIVER", "Driver", ContentSummary::driver));
        }
        columns.addAll(List.of(
                Column.of(
                        "CREATED",
                        "CreatedAt",
                        content -> HumanDurations.ago(content.meta().getCreatedAt(), now)),
                Column.of(
                        "UPDATED",
                        "UpdatedAt",
                        content -> HumanDurations.ago(content.meta().getUpdatedAt(), now)),
                Column.hidden("VERSION", "Version", ContentSummary::versionNumber),
                Column.hidden("LABELS", "Labels", content -> LabelColumns.print(content.labels())),
                LabelColumns.lookupColumn(ContentSummary::labels)));
        List<ContentSummary> rows = contents.get()
                .filter(matches)
                .sorted(Comparator.comparing(ContentSummary::name, new NaturalOrder()))
                .toList();
        return Outcome.table(columns, rows, options);
    }
}
