package org.skep.volumes.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.VolumeNames;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code volume cancel}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume cancel")
@Needs(Permission.MANAGE_VOLUMES)
@Command(name = "cancel", description = "Cancel the backup, restore or restore test of a volume")
public final class VolumeCancel implements ShellCommand {

    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    private final Control control;

    @Activate
    public VolumeCancel(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        Volume volume = control.volumes().get(reference);
        cancel(control, volume);
        return Outcome.text(Names.of(volume));
    }

    static void cancel(Control control, Volume volume) {
        control.leader().call(leader -> leader.cancelVolumeBackup(LeaderStub.reference(volume.getId())));
    }
}
