package org.skep.shell.commands.secret;

import com.google.protobuf.ByteString;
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
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Annotations;
import org.skep.protocol.SecretSpec;
import org.skep.shell.commands.content.TemplateDriverOption;
import org.skep.shell.commands.flag.UnsupportedFlags;
import org.skep.shell.commands.value.KeyValue;
import org.skep.shell.commands.value.LabelConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code secret create}: stores a small file that only service tasks can read. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("secret create")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "create", description = "Create a secret from a file or STDIN")
public final class SecretCreate implements ShellCommand {

    /**
     * One byte more than the size limit of a secret, so that the manager reports that limit instead of a read error.
     */
    static final int READ_LIMIT = 512_000;

    private static final String UNSUPPORTED_DRIVER_FLAG = "--driver -d";
    private static final String FILE_LABEL = "FILE|-";

    @Parameters(index = "0", paramLabel = "SECRET", description = "Name of the secret")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1", // Optional, so that --driver without a file is reported as an unsupported flag.
            paramLabel = FILE_LABEL,
            description = "File to read, or '-' for standard input")
    private String file;

    @Option(
            names = {"-l", "--label"},
            paramLabel = "KEY=VALUE",
            description = "Secret labels",
            converter = LabelConverter.class)
    private List<KeyValue> labels = List.of();

    @Mixin
    private TemplateDriverOption templateDriver = new TemplateDriverOption();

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
    public Outcome run(Session session) {
        UnsupportedFlags.reject(command, UNSUPPORTED_DRIVER_FLAG);
        if (file == null) {
            throw new ParameterException(command.commandLine(), "missing: " + FILE_LABEL);
        }
        SecretSpec.Builder spec = SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(KeyValue.toMap(labels)))
                .setData(ByteString.copyFrom(session.read(file, READ_LIMIT)));
        templateDriver.toDriver().ifPresent(spec::setTemplating);
        return Outcome.text(control.secrets().create(spec.build()).getId());
    }
}
