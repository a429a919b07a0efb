package org.skep.releases;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.UpdateInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code stack promote}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack promote")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "promote", description = "Promote all canaries of a stack")
public final class StackPromote extends PromoteCommand {
    @Recorded
    @Parameters(paramLabel = "STACK", description = "Name of the stack")
    private String name;

    @Activate
    public StackPromote(@Reference Swarm swarm) {
        super(swarm);
    }

    @Override
    Selection select(SwarmView view) {
        List<ServiceInfo> services = view.services(name).stream()
                .filter(service -> service.checkedUpdate()
                        .filter(update -> update.stage() != UpdateInfo.Stage.ROLLING)
                        .isPresent())
                .toList();
        if (services.isEmpty()) {
            throw SkepException.state(
                    "NO_CANARIES",
                    "cannot promote stack " + name + ": no service of such a stack has canaries",
                    "see \"stack history " + name + "\"");
        }
        // The canaries of a "service update" belong to no release.
        Optional<ReleaseInfo> release = view.releases(name).stream()
                .findFirst()
                .filter(newest -> newest.result() == ReleaseInfo.Result.IN_PROGRESS);
        return new Selection(services, release, "stack ps " + name);
    }
}
