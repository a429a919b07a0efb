package org.skep.volumes.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.protocol.volume.BackupTarget;
import org.skep.shell.commands.completion.NameCandidates;
import org.skep.volumes.VolumeBackups;

/** The names of all backup targets. */
@Component(service = Candidates.class)
public final class BackupTargetNames extends NameCandidates {

    @Activate
    public BackupTargetNames(@Reference VolumeBackups backups) {
        super(() -> backups.targets().stream().map(BackupTarget::getName).toList());
    }
}
