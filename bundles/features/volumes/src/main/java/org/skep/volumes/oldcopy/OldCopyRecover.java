package org.skep.volumes.oldcopy;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.OldCopyRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code old-copy recover}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("old-copy recover")
@Needs(Permission.MANAGE_VOLUMES)
@Command(name = "recover", description = "Turn an old copy into a new volume on its node, which services can mount")
public final class OldCopyRecover implements ShellCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "ID of the old copy")
    private String id;

    @Parameters(index = "1", paramLabel = "VOLUME", description = "Name of the new volume")
    private String volume;

    private final Control control;

    @Activate
    public OldCopyRecover(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        control.leader()
                .call(leader -> leader.recoverOldCopy(
                        OldCopyRequest.newBuilder().setId(id).setVolume(volume).build()));
        return Outcome.text(volume);
    }
}
