package org.skep.shell.commands.config;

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
import org.skep.protocol.ConfigSpec;
import org.skep.shell.commands.content.TemplateDriverOption;
import org.skep.shell.commands.value.KeyValue;
import org.skep.shell.commands.value.LabelConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code config create}: stores a small file for services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config create")
@Needs(Permission.MANAGE_SECRETS)
@StackScoped
@Command(name = "create", description = "Create a config from a file or STDIN")
public final class ConfigCreate implements ShellCommand {

    /**
     * One byte more than the size limit of a config, so that the manager reports that limit instead of a read error.
     */
    static final int READ_LIMIT = 1_024_000;

    @Parameters(index = "0", paramLabel = "CONFIG", description = "Name of the config")
    private String name;

    @Parameters(index = "1", paramLabel = "FILE|-", description = "File to read, or '-' for standard input")
    private String file;

    @Option(
            names = {"-l", "--label"},
            paramLabel = "KEY=VALUE",
            description = "Config labels",
            converter = LabelConverter.class)
    private List<KeyValue> labels = List.of();

    @Mixin
    private TemplateDriverOption templates = new TemplateDriverOption();

    private final Control control;

    @Activate
    public ConfigCreate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        ConfigSpec.Builder spec = ConfigSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(KeyValue.toMap(labels)))
                .setData(ByteString.copyFrom(session.read(file, READ_LIMIT)));
        templates.toDriver().ifPresent(spec::setTemplating);
        return Outcome.text(control.configs().create(spec.build()).getId());
    }
}
