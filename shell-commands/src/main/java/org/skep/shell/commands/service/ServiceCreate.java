package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.ImageNames;
import org.skep.command.support.feature.DeployListener;
import org.skep.command.support.field.FlagCandidates;
import org.skep.command.support.field.ParsedFlags;
import org.skep.command.support.field.PluginFlags;
import org.skep.command.support.field.ServiceDraft;
import org.skep.command.support.field.ServiceFields;
import org.skep.command.support.field.ServiceOperation;
import org.skep.command.support.progress.DataNotice;
import org.skep.command.support.progress.ServiceConvergence;
import org.skep.command.support.registry.DigestResolver;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.service.WaitOptions;
import org.skep.control.Control;
import org.skep.control.DataChanges;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.control.status.Goal;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.commands.completion.StrategyNames;
import org.skep.shell.model.DynamicFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code service create}: creates a service. {@link ServiceFields} defines the flags. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service create")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@OptionsFirst
@Command(name = "create", description = "Create a new service")
public final class ServiceCreate implements ShellCommand, DynamicFlags, Validatable {

    @Parameters(
            index = "0",
            paramLabel = "IMAGE",
            description = "Image to run",
            completionCandidates = ImageNames.class)
    private String image;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", description = "Command and its arguments")
    private List<String> args = List.of();

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<DeployListener> listeners = new CopyOnWriteArrayList<>();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final PluginFlags pluginFlags;
    private final Iterable<String> strategies;
    private final InstantSource clock;
    private CommandSpec command;

    @Activate
    public ServiceCreate(
            @Reference Control control, @Reference ServiceOptions serviceOptions, @Reference StrategyNames strategies) {
        this(control, serviceOptions, strategies, InstantSource.system());
    }

    ServiceCreate(Control control, ServiceOptions serviceOptions, Iterable<String> strategies, InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.pluginFlags = new PluginFlags(serviceOptions.all(), ServiceOperation.CREATE);
        this.strategies = strategies;
        this.clock = clock;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        FlagCandidates completions = FlagCandidates.of(control, strategies);
        ServiceFields.declare(spec, ServiceOperation.CREATE, completions);
        pluginFlags.declare(spec, completions);
    }

    @Override
    public boolean hasCurrentFlags() {
        return pluginFlags.matches(serviceOptions.all());
    }

    @Override
    public void validate() {
        ParsedFlags flags = new ParsedFlags(command);
        ServiceFields.checkCreate(flags, pluginFlags.impliesJob(flags));
        pluginFlags.checkSchedule(flags);
        if (ifNotExists.isSet()
                && command.findOption("--name").originalStringValues().stream().allMatch(String::isEmpty)) {
            throw flags.usageError("--if-not-exists requires --name");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ParsedFlags flags = new ParsedFlags(command);
        ServiceDraft draft = new ServiceDraft(initialSpec(), new SessionFlagContext(session, control));
        pluginFlags.applyWithBuiltInFlags(flags, draft);
        String name = draft.build().getAnnotations().getName();

        Optional<Service> existing =
                ifNotExists.existing(() -> new ObjectLookup<Service>(control.services()::get, Names::of).find(name));
        if (existing.isPresent()) {
            ServiceDifferences.between(existing.get().getSpec(), draft.build())
                    .warn(session, "service " + name, "see \"service update\"");
            return waitOptions.printAndWait(
                    existing.get().getId(),
                    new ServiceConvergence(control, clock, session),
                    existing.get(),
                    Goal.RUNNING);
        }
        ServiceSpec spec = draft.resolvesImage()
                ? new DigestResolver(control.images(), session).pin(draft.build())
                : draft.build();
        Service service = DeployListener.around(
                listeners, List.of(spec), session, () -> control.services().create(spec, Requesters.of(session)));

        control.services().warnings(service).forEach(line -> session.err().println("warning: " + line));
        session.err().flush();
        return DataNotice.of(session, waitOptions.quiet(), () -> DataChanges.ofNewService(control, service.getId()))
                .printAfter(() -> waitOptions.printAndWait(
                        service.getId(), new ServiceConvergence(control, clock, session), service, Goal.CHANGED));
    }

    private ServiceSpec initialSpec() {
        return ServiceSpec.newBuilder()
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1))
                .setTask(TaskSpec.newBuilder()
                        .setContainer(ContainerSpec.newBuilder()
                                .setImage(ImageName.tagged(image))
                                .addAllArgs(args)))
                .build();
    }
}
