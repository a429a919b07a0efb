package org.skep.releases;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code service promote}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service promote")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "promote", description = "Continue an update beyond its canaries")
public final class ServicePromote extends PromoteCommand {
    @Recorded
    @Parameters(paramLabel = "SERVICE", description = "Service name or ID")
    private String name;

    @Activate
    public ServicePromote(@Reference Swarm swarm) {
        super(swarm);
    }

    @Override
    Selection select(SwarmView view) {
        ServiceInfo service = view.service(name)
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.NOT_FOUND, "service " + name + " not found", "see \"service ls\""));
        return new Selection(List.of(service), Optional.empty(), "service ps " + service.name());
    }
}
