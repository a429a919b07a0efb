package org.skep.shell.commands.swarm;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code swarm leave}: stops this node's tasks and deletes its swarm state. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm leave")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "leave", description = "Leave the swarm")
public final class SwarmLeave implements ShellCommand {

    @Option(
            names = {"-f", "--force"},
            description =
                    "Leave even if this node is a manager; if it is the last manager, the swarm's state is deleted")
    private boolean force;

    private final SwarmLifecycle swarm;

    @Activate
    public SwarmLeave(@Reference SwarmLifecycle swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        swarm.leave(force)
                .ifPresent(images -> session.err()
                        .println(
                                "warning: the other managers may have no copy of this node's images, so the images were kept in "
                                        + images
                                        + ". If \"image ls\" on another manager shows 0 copies, copy the files to \"images\" in that manager's"
                                        + " state directory. Then delete the kept directory."));
        return Outcome.text("Node left the swarm.");
    }
}
