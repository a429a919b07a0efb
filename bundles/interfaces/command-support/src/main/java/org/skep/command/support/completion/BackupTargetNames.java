package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetList;

/** The names of all backup targets. */
@Component(service = Candidates.class)
public final class BackupTargetNames extends NameCandidates {

    @Activate
    public BackupTargetNames(@Reference Control control) {
        super(() -> control
                .leader()
                .list(
                        leader -> leader.listBackupTargets(ListRequest.getDefaultInstance()),
                        BackupTargetList::getTargetsList)
                .stream()
                .map(BackupTarget::getName)
                .toList());
    }
}
