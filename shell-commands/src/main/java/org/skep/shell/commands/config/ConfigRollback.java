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
import org.skep.shell.commands.content.RollbackVersionOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code config rollback}: restores an earlier version and updates the services that use the config. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config rollback")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "rollback", description = "Roll back a config to an earlier version")
public final class ConfigRollback implements ShellCommand {

    @Parameters(paramLabel = "CONFIG", description = "Config name or ID", completionCandidates = ConfigNames.class)
    private String reference;

    @Mixin
    private RollbackVersionOption versionOption = new RollbackVersionOption();

    @Mixin
    private ContentRollout rollout = new ContentRollout();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ConfigRollback(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ConfigRollback(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return rollout.rollback(ContentType.configs(control), reference, versionOption, control, clock, session);
    }
}
