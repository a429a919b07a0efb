package org.skep.volumes.move;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.status.DataRowText;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.volume.DataRow;

/** Reports the rows of the data table that need an action before the next update. */
@Component
public final class DataTableCheck implements SwarmCheck {

    private final Control control;

    @Activate
    public DataTableCheck(@Reference Control control) {
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public String name() {
        return "data-table";
    }

    @Override
    public List<Finding> run() {
        try {
            return control.volumes().data(ListDataRowsRequest.getDefaultInstance()).stream()
                    .map(DataRowText::new)
                    .filter(DataRowText::needsAction)
                    .map(DataTableCheck::finding)
                    .distinct()
                    .toList();
        } catch (SkepException e) {
            // Other checks report a missing leader.
            if (e.code().equals(ErrorCodes.NO_LEADER)) {
                return List.of();
            }
            throw e;
        }
    }

    private static Finding finding(DataRowText text) {
        return Finding.warning(
                "service " + text.service() + " uses " + text.summary(),
                text.row().getUpdate() == DataRow.Result.WAITS
                        ? "The service's next task cannot start."
                        : "During an update, the old and the new task write to the data at the same time.",
                text.remedy());
    }
}
