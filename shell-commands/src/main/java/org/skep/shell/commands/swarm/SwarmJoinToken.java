package org.skep.shell.commands.swarm;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.node.NodeRoleArgument;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarm join-token}: prints or rotates a join token. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm join-token")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "join-token", description = "Manage join tokens")
public final class SwarmJoinToken implements ShellCommand {

    @Parameters(paramLabel = "ROLE", description = "Role of the joining node: ${COMPLETION-CANDIDATES}")
    private NodeRoleArgument role;

    @Option(
            names = {"-q", "--quiet"},
            description = "Only display token")
    private boolean quiet;

    @Option(names = "--rotate", description = "Rotate the join token, which invalidates the old one")
    private boolean rotate;

    private final Control control;
    private final SwarmLifecycle swarm;

    @Activate
    public SwarmJoinToken(@Reference Control control, @Reference SwarmLifecycle swarm) {
        this.control = control;
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) {
        Clusters.Invitation joinToken = control.clusters().joinToken(role.role(), rotate);
        if (quiet) {
            return Outcome.text(joinToken.token());
        }
        String warning = swarm.membership().warning();
        if (!warning.isEmpty()) {
            session.err().print("warning: " + warning + "\n");
            session.err().flush();
        }
        List<String> lines = new ArrayList<>();
        if (rotate) {
            lines.add("Successfully rotated " + role + " join token.");
            lines.add("");
        }
        lines.addAll(JoinInstructions.join(role.role(), joinToken));
        return new Outcome.Text(lines);
    }
}
