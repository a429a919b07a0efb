package org.skep.shell.commands.config;

import java.time.InstantSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.ConfigNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.VersionTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code config history}: lists the versions of a config and the services that use each. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config history")
@Needs(Permission.READ)
@StackScoped
@Command(name = "history", description = "List the versions of a config, newest first")
public final class ConfigHistory implements ShellCommand {

    @Parameters(paramLabel = "CONFIG", description = "Config name or ID", completionCandidates = ConfigNames.class)
    private String reference;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ConfigHistory(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ConfigHistory(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return VersionTable.print(control.configs().history(reference), /* showSize= */ true, options, clock.instant());
    }
}
