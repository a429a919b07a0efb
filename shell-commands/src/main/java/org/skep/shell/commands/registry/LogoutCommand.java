package org.skep.shell.commands.registry;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code logout}: removes the swarm's credentials for a registry. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("logout")
@Needs(Permission.USE_REGISTRIES)
@Command(name = "logout", description = "Log the swarm out from a registry")
public final class LogoutCommand implements ShellCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVER",
            description = "Registry host (default: the registry for image names without a host)")
    private String server = "";

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public LogoutCommand(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        RegistryName registry = RegistryName.of(server);
        try {
            control.registries().logout(registry.key());
        } catch (SkepException e) {
            // The removal looks up no other object.
            if (ifExists.isSet() && e.code().equals(ErrorCodes.NOT_FOUND)) {
                return Outcome.done();
            }
            throw e;
        }
        return Outcome.text("Removed the login to " + registry.host().orElse("the default registry"));
    }
}
