package org.skep.shell.commands.secret;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.FormatOption;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.ContentTree;
import org.skep.protocol.Secret;
import org.skep.protocol.Times;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code secret inspect}: shows the metadata of secrets, never their content. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("secret inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more secrets")
public final class SecretInspect implements ShellCommand, Validatable {

    @Parameters(
            arity = "1..*",
            paramLabel = "SECRET",
            description = "Secret names or IDs",
            completionCandidates = SecretNames.class)
    private List<String> references;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(names = "--pretty", description = "Print the information in a human friendly format")
    private boolean pretty;

    private final Control control;

    @Activate
    public SecretInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        format.checkPretty(pretty);
    }

    @Override
    public Outcome run(Session session) {
        return pretty
                ? Outcome.each(references, reference -> print(control.secrets().get(reference)))
                : format.print(
                        references,
                        reference -> ContentTree.of(control.secrets().get(reference)));
    }

    private static Outcome print(Secret secret) {
        return new KeyValueLayout()
                .field("ID", secret.getId())
                .field("Name", secret.getSpec().getAnnotations().getName())
                .labels("Labels", secret.getSpec().getAnnotations().getLabelsMap())
                .field("Driver", secret.getSpec().getDriver().getName())
                .field("Created at", Times.instant(secret.getMeta().getCreatedAt()))
                .field("Updated at", Times.instant(secret.getMeta().getUpdatedAt()))
                .outcome();
    }
}
