package org.skep.shell.commands.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
import org.skep.command.support.completion.ConfigNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.ContentTree;
import org.skep.protocol.Config;
import org.skep.protocol.Times;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code config inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("config inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more configs")
public final class ConfigInspect implements ShellCommand, Validatable {

    @Parameters(
            arity = "1..*",
            paramLabel = "CONFIG",
            description = "Config names or IDs",
            completionCandidates = ConfigNames.class)
    private List<String> references;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(names = "--pretty", description = "Print the information in a human friendly format")
    private boolean pretty;

    private final Control control;

    @Activate
    public ConfigInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        format.checkPretty(pretty);
    }

    @Override
    public Outcome run(Session session) {
        return pretty
                ? Outcome.each(references, reference -> print(control.configs().get(reference), session))
                : format.print(
                        references,
                        reference -> ContentTree.of(control.configs().get(reference)));
    }

    /** Prints directly, because the shell would replace the control characters of the data in an outcome. */
    private static Outcome print(Config config, Session session) {
        List<String> lines = new ArrayList<>(new KeyValueLayout()
                .field("ID", config.getId())
                .field("Name", config.getSpec().getAnnotations().getName())
                .labels("Labels", config.getSpec().getAnnotations().getLabelsMap())
                .field("Created at", Times.instant(config.getMeta().getCreatedAt()))
                .field("Updated at", Times.instant(config.getMeta().getUpdatedAt()))
                .lines());
        lines.add("Data:");
        Stream.concat(lines.stream(), config.getSpec().getData().toStringUtf8().lines())
                .forEach(line -> session.out().print(line + "\n"));
        return Outcome.done();
    }
}
