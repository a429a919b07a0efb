package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.ConflictRetry;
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
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.commands.completion.ServiceNames;
import org.skep.shell.commands.completion.StrategyNames;
import org.skep.shell.model.DynamicFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code service update}: changes a service's spec. {@link ServiceFields} defines the flags. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service update")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "update", description = "Update a service")
public final class ServiceUpdate implements ShellCommand, DynamicFlags, Validatable {

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String reference;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    @Option(names = "--rollback", description = "Roll back to the previous specification")
    private boolean rollback;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<DeployListener> listeners = new CopyOnWriteArrayList<>();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final PluginFlags pluginFlags;
    private final Iterable<String> strategies;
    private final InstantSource clock;
    private CommandSpec command;

    @Activate
    public ServiceUpdate(
            @Reference Control control, @Reference ServiceOptions serviceOptions, @Reference StrategyNames strategies) {
        this(control, serviceOptions, strategies, InstantSource.system());
    }

    ServiceUpdate(Control control, ServiceOptions serviceOptions, Iterable<String> strategies, InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.pluginFlags = new PluginFlags(serviceOptions.all(), ServiceOperation.UPDATE);
        this.strategies = strategies;
        this.clock = clock;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        FlagCandidates completions = FlagCandidates.of(control, strategies);
        ServiceFields.declare(spec, ServiceOperation.UPDATE, completions);
        pluginFlags.declare(spec, completions);
    }

    @Override
    public boolean hasCurrentFlags() {
        return pluginFlags.matches(serviceOptions.all());
    }

    @Override
    public void validate() {
        ParsedFlags flags = new ParsedFlags(command);
        ServiceFields.checkUpdate(flags);
        if (rollback && (ServiceFields.hasAnyFlag(flags, ServiceOperation.UPDATE) || pluginFlags.hasAnyFlag(flags))) {
            throw flags.usageError("--rollback cannot be combined with flags that change the service");
        }
        pluginFlags.checkSchedule(flags);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ParsedFlags flags = new ParsedFlags(command);
        if (rollback) {
            new RollbackOperation(control, session, /* dryRun= */ false).confirmEarlierSecrets(reference);
        }
        DataNotice data = DataNotice.of(session, waitOptions.quiet(), () -> DataChanges.ofService(control, reference));
        Service service = ConflictRetry.run(() -> update(flags, session));
        for (DeployListener listener : listeners) {
            listener.afterDeploy(List.of(service.getSpec()), session);
        }

        control.services().warnings(service).forEach(line -> session.err().println("warning: " + line));
        session.err().flush();
        Goal goal = rollback ? Goal.ROLLED_BACK : Goal.after(service);
        return data.printAfter(() ->
                waitOptions.printAndWait(reference, new ServiceConvergence(control, clock, session), service, goal));
    }

    private Service update(ParsedFlags flags, Session session) {
        if (rollback) {
            return new RollbackOperation(control, session, /* dryRun= */ false).run(reference, OptionalLong.empty());
        }
        Service current = control.services().get(reference);
        ServiceFields.checkUpdate(flags, current.getSpec());
        ServiceDraft draft = new ServiceDraft(current.getSpec(), new SessionFlagContext(session, control));
        pluginFlags.applyWithBuiltInFlags(flags, draft);
        ServiceSpec spec = flags.has("--image") && draft.resolvesImage()
                ? new DigestResolver(control.images(), session).pin(draft.build())
                : draft.build();
        Service updated = control.services()
                .update(current.getId(), current.getMeta().getVersion().getIndex(), spec, Requesters.of(session));
        pluginFlags
                .removalWarnings(flags, current.getSpec())
                .forEach(line -> session.err().println("warning: " + line));
        return updated;
    }
}
