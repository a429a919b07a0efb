package org.skep.shell.commands.secret;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.StandardInput;
import org.skep.api.command.Validatable;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentCreation;
import org.skep.shell.commands.content.ContentType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code secret create}: stores a small file that only service tasks can read. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("secret create")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "create", description = "Create a secret from a file or STDIN")
@StandardInput(StandardInput.Kind.SECRET)
public final class SecretCreate implements ShellCommand, Validatable {

    private static final String UNSUPPORTED_DRIVER_FLAG = "--driver -d";
    private static final String FILE_LABEL = "FILE|-";

    @Recorded
    @Parameters(index = "0", paramLabel = "SECRET", description = "Name of the secret")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1", // Optional, so that --driver without a file is reported as an unsupported flag.
            paramLabel = FILE_LABEL,
            description = "File to read, or '-' for standard input")
    private String file;

    @Mixin
    private ContentCreation creation = new ContentCreation();

    private final Control control;
    private CommandSpec command;

    @Activate
    public SecretCreate(@Reference Control control) {
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, true, UNSUPPORTED_DRIVER_FLAG);
    }

    @Override
    public void validate() {
        UnsupportedFlags.reject(command, UNSUPPORTED_DRIVER_FLAG);
        if (file == null) {
            throw new ParameterException(command.commandLine(), "missing: " + FILE_LABEL);
        }
    }

    @Override
    public Outcome run(Session session) {
        return creation.run(ContentType.secrets(control), name, file, session);
    }
}
