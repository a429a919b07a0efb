package org.skep.shell.commands.secret;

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
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.VersionTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code secret history}: lists the versions of a secret and the services that use each. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("secret history")
@Needs(Permission.READ)
@StackScoped
@Command(name = "history", description = "List the versions of a secret, newest first")
public final class SecretHistory implements ShellCommand {

    @Parameters(paramLabel = "SECRET", description = "Secret name or ID", completionCandidates = SecretNames.class)
    private String reference;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public SecretHistory(@Reference Control control) {
        this(control, InstantSource.system());
    }

    SecretHistory(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        boolean showSize = false;
        return VersionTable.print(control.secrets().history(reference), showSize, options, clock.instant());
    }
}
