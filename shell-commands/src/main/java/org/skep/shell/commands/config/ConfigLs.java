package org.skep.shell.commands.config;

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

/** {@code config ls}: lists configs. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"config ls", "config list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List configs")
public final class ConfigLs implements ShellCommand {

    @Mixin
    private ContentListing listing = new ContentListing();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ConfigLs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ConfigLs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return listing.print(
                () -> control.configs().list().stream().map(ContentSummary::of),
                /* showDriver= */ false,
                clock.instant());
    }
}
