package org.skep.images.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.images.SwarmImages;
import picocli.CommandLine.Command;

/** {@code image credentials}: shows how other tools on this host can reach the node's registry. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("image credentials")
@Needs(Permission.MANAGE_ENGINE)
@Command(name = "credentials", description = "Show the address and a login of this manager's loopback registry")
public final class ImageCredentials implements ShellCommand {

    private final SwarmImages images;

    @Activate
    public ImageCredentials(@Reference SwarmImages images) {
        this.images = images;
    }

    @Override
    public Outcome run(Session session) {
        Principal user = Principal.current().orElseThrow();
        RegistryCredentials login = images.credentials(() -> isStillAllowed(user));
        return Outcome.text(login.server() + " " + login.user() + ":" + login.password());
    }

    private static boolean isStillAllowed(Principal user) {
        try {
            return user.has(Permission.MANAGE_ENGINE);
        } catch (SkepException e) {
            // The user, or the key with which the user logged in, was removed.
            return false;
        }
    }
}
