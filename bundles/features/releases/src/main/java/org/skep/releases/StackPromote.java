package org.skep.releases;

import java.util.List;
import java.util.Optional;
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
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack promote}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack promote")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "promote", description = "Promote all canaries of a stack")
public final class StackPromote implements ShellCommand {
    @Parameters(paramLabel = "STACK", description = "Name of the stack")
    private String name;

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately instead of waiting for the end of the update")
    private boolean detach;

    private final Swarm swarm;

    @Activate
    public StackPromote(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return new Promotion(swarm, session).run(this::select, detach);
    }

    private List<ServiceInfo> select(SwarmView view) {
        List<ServiceInfo> services = view.services().stream()
                .filter(service -> service.definition().stack().equals(Optional.of(name)))
                .filter(Promotion::hasCanaries)
                .toList();
        if (services.isEmpty()) {
            throw SkepException.state(
                    "NO_CANARIES",
                    "cannot promote stack " + name + ": no service of such a stack has canaries",
                    "see \"stack history " + name + "\"");
        }
        return services;
    }
}
