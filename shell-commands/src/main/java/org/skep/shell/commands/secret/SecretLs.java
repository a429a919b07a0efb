package org.skep.shell.commands.secret;

import java.time.InstantSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentListing;
import org.skep.shell.commands.content.ContentSummary;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code secret ls}: lists secrets. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"secret ls", "secret list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List secrets")
public final class SecretLs implements ShellCommand {

    @Mixin
    private ContentListing listing = new ContentListing();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public SecretLs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    SecretLs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return listing.print(
                () -> control.secrets().list().stream().map(ContentSummary::of),
                /* showDriver= */ true,
                clock.instant());
    }
}
