package org.skep.shell.commands.secret;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code secret rm}: removes secrets that no service uses. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"secret rm", "secret remove"})
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "rm", description = "Remove one or more secrets")
public final class SecretRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "SECRET",
            description = "Secret names or IDs",
            completionCandidates = SecretNames.class)
    private List<String> references;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public SecretRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return ContentType.secrets(control).remove(references, ifExists, session);
    }
}
