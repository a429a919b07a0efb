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
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentRollout;
import org.skep.shell.commands.content.ContentType;
import org.skep.shell.commands.content.RollbackVersionOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code secret rollback}: restores an earlier version and updates the services that use the secret. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("secret rollback")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "rollback", description = "Roll back a secret to an earlier version")
public final class SecretRollback implements ShellCommand {

    @Parameters(paramLabel = "SECRET", description = "Secret name or ID", completionCandidates = SecretNames.class)
    private String reference;

    @Mixin
    private RollbackVersionOption versionOption = new RollbackVersionOption();

    @Mixin
    private ContentRollout rollout = new ContentRollout();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public SecretRollback(@Reference Control control) {
        this(control, InstantSource.system());
    }

    SecretRollback(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return rollout.rollback(ContentType.secrets(control), reference, versionOption, control, clock, session);
    }
}
