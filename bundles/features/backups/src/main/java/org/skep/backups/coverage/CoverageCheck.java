package org.skep.backups.coverage;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.swarm.Swarm;
import org.skep.backup.file.BackupFile;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.value.ByteSize;
import org.skep.store.View;

/** Reports a state that is too large for a backup, and the data that the {@link LossReport} finds in no usable backup. */
@Component
public final class CoverageCheck implements SwarmCheck {

    private static final int MAX_LISTED = 5;

    private final Swarm swarm;
    private final ManagerStore store;

    @Activate
    public CoverageCheck(@Reference Swarm swarm, @Reference ManagerStore store) {
        this.swarm = swarm;
        this.store = store;
    }

    @Override
    public String name() {
        return "backups";
    }

    @Override
    public List<Finding> run() {
        View state = store.localView();
        return Stream.concat(checkSize(state).stream(), checkCoverage(state).stream())
                .toList();
    }

    static List<Finding> checkSize(View state) {
        return BackupFile.fits(state)
                ? List.of()
                : List.of(Finding.warning(
                        "the state is too large for a backup, which can have " + ByteSize.print(BackupFile.LARGEST),
                        "Each backup of the swarm fails.",
                        "Remove large configs and secrets."));
    }

    private List<Finding> checkCoverage(View state) {
        List<String> data = new LossReport(state, swarm.localView())
                .lines().stream()
                        .filter(LossReport.Line::lacksBackup)
                        .map(LossReport.Line::data)
                        .toList();
        if (data.isEmpty()
                || state.services().size() == 0
                        && new DataInventory(state).volumes().findAny().isEmpty()) {
            return List.of();
        }
        return List.of(
                Finding.warning(
                        "no usable backup contains: "
                                + String.join("; ", data.subList(0, Math.min(MAX_LISTED, data.size())))
                                + (data.size() > MAX_LISTED ? "; and " + (data.size() - MAX_LISTED) + " more" : ""),
                        "The data is lost if its hosts fail.",
                        "Run \"swarm backup --target NAME\" and \"backup schedule @daily\", with a target of \"backup-target ls\"."));
    }
}
