package org.skep.shell.commands.content;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.listing.TableText;
import org.skep.protocol.Times;
import org.skep.protocol.control.Content;
import org.skep.protocol.value.HumanDurations;

/** Prints the versions of a secret or config as a table. */
public final class VersionTable {

    private static final Column<Content> SIZE = Column.of("SIZE", "Size", content -> content.getSize() + "B");

    private VersionTable() {}

    /** @param showSize whether to show sizes, which must not be revealed for secrets */
    public static Outcome print(List<Content> newestFirst, boolean showSize, ListOptions options, Instant now) {
        List<Column<Content>> columns = new ArrayList<>(List.of(
                Column.of("VERSION", "Version", Content::getNumber),
                Column.of("CREATED", "Created", content -> HumanDurations.ago(content.getCreatedAt(), now))));
        if (showSize) {
            columns.add(SIZE);
        }
        columns.addAll(List.of(
                Column.of("SERVICES", "Services", content -> String.join(",", content.getServicesList())),
                Column.of(
                        "CHANGE",
                        "Change",
                        content -> content.getRollbackTo() == 0 ? "" : "rolled back to " + content.getRollbackTo()),
                Column.hidden(
                        "CREATED AT",
                        "CreatedAt",
                        content -> TableText.timestamp(Times.instant(content.getCreatedAt())))));
        return Outcome.table(columns, newestFirst, options);
    }
}
