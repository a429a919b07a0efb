package org.skep.shell.commands.plugin;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code plugin enable}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin enable")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "enable", description = "Enable plugins on every node")
public final class PluginEnable implements ShellCommand {

    @Mixin
    private PluginSwitchOptions options = new PluginSwitchOptions();

    private final Control control;

    @Activate
    public PluginEnable(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return options.apply(control, true, session);
    }
}
