package org.skep.control;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.volume.DataRow;

/**
 * Finds the rows of the data table that a deploy adds or changes. Create an instance before the deploy. The deploy does
 * not depend on the table, so a failure to read the table is only a warning.
 *
 * @param before empty if the table was not available before the deploy, so that all rows count as new
 */
public record DataChanges(Control control, ListDataRowsRequest selection, List<DataRow> before) {

    /** Longer than the leader's wait for nodes that do not respond. */
    private static final long TIMEOUT_SECONDS = 8;

    public static DataChanges ofStack(Control control, String stack) {
        ListDataRowsRequest selection =
                ListDataRowsRequest.newBuilder().setStack(stack).build();
        return new DataChanges(control, selection, read(control, selection, _ -> {}));
    }

    public static DataChanges ofService(Control control, String reference) {
        return new DataChanges(control, select(reference), read(control, select(reference), _ -> {}));
    }

    /** All rows of the service count as new, so this method may be called after the deploy. */
    public static DataChanges ofNewService(Control control, String reference) {
        return new DataChanges(control, select(reference), List.of());
    }

    /** Returns all rows of the service, for output that is also useful without the rows. */
    public static List<DataRow> currentRows(Control control, String reference) {
        return read(control, select(reference), _ -> {});
    }

    /** Reads the table again, and returns the rows that are new or changed. */
    public List<DataRow> rows(Consumer<String> warn) {
        Set<DataRow> known = before.stream().map(DataChanges::withoutNodes).collect(Collectors.toSet());
        return read(control, selection, warn).stream()
                .filter(row -> !known.contains(withoutNodes(row)))
                .toList();
    }

    /** A remedy can also name a node, and the loss changes with the time. */
    private static DataRow withoutNodes(DataRow row) {
        return row.toBuilder().clearNodes().clearRemedy().clearLoss().build();
    }

    private static ListDataRowsRequest select(String service) {
        return ListDataRowsRequest.newBuilder().addServices(service).build();
    }

    private static List<DataRow> read(Control control, ListDataRowsRequest selection, Consumer<String> warn) {
        try {
            LeaderStub leader =
                    new LeaderStub(control.leader().stub().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            return new Volumes(leader).data(selection);
        } catch (SkepException e) {
            if (Thread.currentThread().isInterrupted()) {
                // Ctrl-C must end the command before the deploy.
                throw e;
            }
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                warn.accept("cannot check what happens to the data: " + e.getMessage() + "; see \"volume data\"");
            }
            return List.of();
        }
    }
}
