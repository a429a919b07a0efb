package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
import org.skep.command.support.ConflictRetry;
import org.skep.command.support.field.ReplicaCount;
import org.skep.command.support.progress.DataNotice;
import org.skep.command.support.progress.ServiceConvergence;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.service.ScaleArgument;
import org.skep.command.support.service.WaitOptions;
import org.skep.command.support.value.ValueErrors;
import org.skep.control.Control;
import org.skep.control.DataChanges;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.Goal;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code service scale}: sets the number of replicas of services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service scale")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "scale", description = "Scale one or multiple replicated services")
public final class ServiceScale implements ShellCommand, Validatable {

    @Parameters(
            arity = "1..*",
            paramLabel = "SERVICE=REPLICAS",
            description = "Services and their desired number of replicas",
            converter = ScaleArgument.Converter.class,
            completionCandidates = ServiceNames.class)
    private List<ScaleArgument> scales;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    @Spec
    private CommandSpec command;

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ServiceScale(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ServiceScale(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public void validate() {
        Set<String> seen = new HashSet<>();
        for (ScaleArgument scale : scales) {
            if (!seen.add(scale.service())) {
                throw new ParameterException(
                        command.commandLine(), "service " + ValueErrors.printable(scale.service()) + " is given twice");
            }
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<SkepException> failures = new ArrayList<>();
        List<Service> scaled = new ArrayList<>();
        List<DataChanges> data = new ArrayList<>();
        for (ScaleArgument scale : scales) {
            try {
                if (!waitOptions.quiet()) {
                    data.add(DataChanges.ofService(control, scale.service()));
                }
                Service service = ConflictRetry.run(() -> scale(scale, session));
                scaled.add(service);
                control.services()
                        .warnings(service)
                        .forEach(line -> session.err().println("warning: " + line));
                session.out().println(scale.service() + " scaled to " + scale.replicas());
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        session.out().flush();
        if (!waitOptions.detach()) {
            try {
                waitOptions.timeout().await("the services", "service ls", () -> await(scaled, failures, session));
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        new DataNotice(session, data).print();
        return failures.isEmpty() ? Outcome.done() : new Outcome.Several(List.of(), failures);
    }

    private void await(List<Service> services, List<SkepException> failures, Session session)
            throws InterruptedException {
        for (Service service : services) {
            try {
                new ServiceConvergence(control, clock, session)
                        .await(service, Goal.after(service), waitOptions.quiet());
            } catch (SkepException e) {
                failures.add(e);
            }
        }
    }

    private Service scale(ScaleArgument scale, Session session) {
        Service service = control.services().get(scale.service());
        if (!service.getSpec().hasReplicated() && !service.getSpec().hasReplicatedJob()) {
            throw SkepException.user(
                    "NOT_REPLICATED",
                    "service '" + scale.service() + "' cannot be scaled",
                    "only replicated services can be scaled: a global service runs one task on every node");
        }
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        ReplicaCount.set(spec, scale.replicas());
        // An update without changes would resume a paused update.
        if (service.getUpdateStatus().getState() == UpdateState.PAUSED
                && spec.build().equals(service.getSpec())) {
            return service;
        }
        return control.services()
                .update(
                        service.getId(),
                        service.getMeta().getVersion().getIndex(),
                        spec.build(),
                        Requesters.of(session));
    }
}
