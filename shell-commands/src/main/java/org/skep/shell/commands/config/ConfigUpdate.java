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
import org.skep.command.support.completion.ConfigNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentRollout;
import org.skep.shell.commands.content.ContentType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code config update}: stores a new version and updates the services that use the config. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config update")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "update", description = "Update a config and the services that use it")
public final class ConfigUpdate implements ShellCommand {

    @Parameters(
            index = "0",
            paramLabel = "CONFIG",
            description = "Config name or ID",
            completionCandidates = ConfigNames.class)
    private String reference;

    @Parameters(index = "1", paramLabel = "FILE|-", description = "File to read, or '-' for standard input")
    private String file;

    @Mixin
    private ContentRollout rollout = new ContentRollout();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ConfigUpdate(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ConfigUpdate(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return rollout.update(ContentType.configs(control), reference, file, control, clock, session);
    }
}
