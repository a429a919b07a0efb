package org.skep.ingress.command;

import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.ingress.route.LimitedRoutes;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.RouteTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code route maintenance}: turns the maintenance page of a host name or a route on or off. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("route maintenance")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "maintenance", description = "Respond with a maintenance page instead of using the tasks")
public final class RouteMaintenance implements ShellCommand, Validatable {

    private static final int MAX_MESSAGE_LENGTH = 500;

    @Parameters(
            paramLabel = "HOST[/PATH]",
            description = "A host name with all its routes, or one route",
            completionCandidates = RouteTargets.class)
    private String argument;

    @Option(names = "--message", paramLabel = "TEXT", description = "Text of the page")
    private String message = Maintenance.DEFAULT_MESSAGE;

    @Option(names = "--off", description = "Use the tasks again")
    private boolean off;

    private final Swarm swarm;

    @Activate
    public RouteMaintenance(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public void validate() {
        if (message.isBlank() || message.length() > MAX_MESSAGE_LENGTH) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid --message: the text has " + message.strip().length() + " characters",
                    "use 1 to " + MAX_MESSAGE_LENGTH + " characters");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        String target = RouteTargets.normalize(argument);
        swarm.update(tx -> change(tx, target));
        return Outcome.text(target + ": the maintenance page is " + (off ? "off" : "on"));
    }

    private void change(SwarmTransaction tx, String target) {
        String host = target.split("/", 2)[0];
        if (!LimitedRoutes.targets(tx).contains(target) && !isDeclared(tx, host, target)) {
            throw RouteTargets.notFound(target);
        }
        if (!off) {
            tx.put(
                    Maintenance.TYPE,
                    Maintenance.nameOf(target),
                    new Maintenance(target, message.replaceAll("\\p{Cntrl}", " ")));
        } else if (!host.equals(target)
                && tx.get(Maintenance.TYPE, Maintenance.nameOf(host)).isPresent()) {
            throw SkepException.state(
                    "HOST_IN_MAINTENANCE",
                    "cannot turn off the maintenance page of " + target + ": the page is on for all of " + host,
                    "use \"route maintenance --off " + host + "\"");
        } else {
            Maintenance.all(tx).stream()
                    .map(Maintenance::target)
                    .filter(other -> other.equals(target) || (host.equals(target) && other.startsWith(host + "/")))
                    .forEach(other -> tx.delete(Maintenance.TYPE, Maintenance.nameOf(other)));
        }
        tx.event("maintenance", target, Map.of("state", off ? "off" : "on"));
    }

    /**
     * The leader publishes a new route shortly after the service is stored. A limited user requires the published site,
     * because only that site shows the routes of other users on the host name.
     */
    private static boolean isDeclared(SwarmTransaction tx, String host, String target) {
        return !tx.scope().isLimited()
                && Maintenance.targetsOf(RouteTable.sitesOf(tx, Set.of(host))).contains(target);
    }
}
