package org.skep.dashboard;

import java.net.InetSocketAddress;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.Endpoint;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;

/** {@code ui}: the way to the page in the browser. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("ui")
@Needs(Permission.READ)
@Command(name = "ui", description = "Print the address of the swarm's page, good for one use within a minute")
public final class Ui implements ShellCommand {

    private final PageDoor door;
    private final Visits visits;

    @Activate
    public Ui(@Reference PageDoor door, @Reference Visits visits) {
        this.door = door;
        this.visits = visits;
    }

    @Override
    public Outcome run(Session session) {
        InetSocketAddress address = door.open();
        Endpoint place = new Endpoint(address.getAddress().getHostAddress(), address.getPort());
        if (!session.origin().startsWith("unix:")) {
            session.err()
                    .println("If your browser is on another computer, type this there first: ssh -N -L "
                            + address.getPort() + ":" + place + " HOST");
        }
        // Behind the '#' it stays in the browser: no request has it in its address.
        return Outcome.text("http://" + place + "/#" + visits.invite(session.user()));
    }
}
