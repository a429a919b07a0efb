package org.skep.shell.commands.swarm;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Cluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code swarm update}: changes settings of the swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm update")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "update", description = "Update the swarm")
public final class SwarmUpdate implements ShellCommand, Validatable {

    @Mixin
    private ClusterFlags flags = new ClusterFlags();

    private final Control control;
    private CommandSpec command;

    @Activate
    public SwarmUpdate(@Reference Control control) {
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        flags.check();
        if (!flags.isAnySet()) {
            throw new ParameterException(command.commandLine(), "nothing to update: specify at least one flag");
        }
    }

    @Override
    public Outcome run(Session session) {
        boolean wasAutolockEnabled = isAutolockEnabled(control.clusters().get());
        Cluster changed = ClusterEdits.update(control, flags::apply);
        List<String> lines = new ArrayList<>();
        lines.add("Swarm updated.");
        if (!wasAutolockEnabled && isAutolockEnabled(changed)) {
            // Autolock was just enabled, so print the unlock key, without rotating it.
            lines.addAll(JoinInstructions.unlock(control.clusters().unlockKey(false)));
        }
        return new Outcome.Text(lines);
    }

    private static boolean isAutolockEnabled(Cluster cluster) {
        return cluster.getSpec().getEncryptionConfig().getAutoLockManagers();
    }
}
