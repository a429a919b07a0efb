package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.FormatOption;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.docker.json.ServiceTree;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more services")
public final class ServiceInspect implements ShellCommand, Validatable {

    @Parameters(
            arity = "1..*",
            paramLabel = "SERVICE",
            description = "Service names or IDs",
            completionCandidates = ServiceNames.class)
    private List<String> services;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(names = "--pretty", description = "Print the information in a human friendly format")
    private boolean pretty;

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final InstantSource clock;

    @Activate
    public ServiceInspect(@Reference Control control, @Reference ServiceOptions serviceOptions) {
        this(control, serviceOptions, InstantSource.system());
    }

    ServiceInspect(Control control, ServiceOptions serviceOptions, InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.clock = clock;
    }

    @Override
    public void validate() {
        format.checkPretty(pretty);
    }

    @Override
    public Outcome run(Session session) {
        return pretty
                ? Outcome.each(services, this::prettyPrint)
                : format.print(
                        services,
                        service -> ServiceTree.withDefaults(control.services().get(service)));
    }

    private Outcome prettyPrint(String service) {
        return new ServicePrettyPrinter(this::networkName, serviceOptions.all(), clock.instant())
                .print(control.services().get(service));
    }

    private String networkName(String id) {
        try {
            return control.networks().get(id).getSpec().getAnnotations().getName();
        } catch (SkepException e) {
            return id;
        }
    }
}
