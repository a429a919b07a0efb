package org.skep.shell.commands.config;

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
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.content.ContentCreation;
import org.skep.shell.commands.content.ContentType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code config create}: stores a small file for services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config create")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "create", description = "Create a config from a file or STDIN")
public final class ConfigCreate implements ShellCommand {

    @Recorded
    @Parameters(index = "0", paramLabel = "CONFIG", description = "Name of the config")
    private String name;

    @Parameters(index = "1", paramLabel = "FILE|-", description = "File to read, or '-' for standard input")
    private String file;

    @Mixin
    private ContentCreation creation = new ContentCreation();

    private final Control control;

    @Activate
    public ConfigCreate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return creation.run(ContentType.configs(control), name, file, session);
    }
}
