package org.skep.shell.commands.service;

import com.google.protobuf.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.progress.ServiceWaiter;
import org.skep.command.support.value.DurationConverter;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service wait}: blocks until a service reaches a state, for use in scripts. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service wait")
@Needs(Permission.READ)
@StackScoped
@Command(
        name = "wait",
        description = {
            "Wait for a service to converge, finish an update or be removed",
            "A service has converged when all its tasks are running and no update is in progress."
                    + " It is removed when the service and all its tasks are gone."
        })
public final class ServiceWait implements ShellCommand {

    /** The values of the {@code --for} flag. */
    enum WaitCondition {
        CONVERGED,
        UPDATED,
        REMOVED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String reference;

    @Recorded
    @Option(
            names = "--for",
            paramLabel = "GOAL",
            description = "Condition to wait for: ${COMPLETION-CANDIDATES} (default converged)")
    private WaitCondition condition = WaitCondition.CONVERGED;

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description =
                    "Give up after this time, with exit status 1 (default: wait until the service succeeds or fails)",
            converter = DurationConverter.class)
    private Duration timeout;

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ServiceWait(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ServiceWait(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ServiceWaiter waiter =
                new ServiceWaiter(control, clock, Optional.ofNullable(timeout).map(Times::duration));
        Service service = findService();
        // With --for removed, null means that the service and its tasks are already gone.
        if (service == null) {
            return Outcome.done();
        }
        switch (condition) {
            case CONVERGED -> waiter.awaitConverged(service, session);
            case UPDATED -> waiter.awaitUpdated(service, session);
            case REMOVED -> waiter.awaitRemoved(service, session);
        }
        return Outcome.done();
    }

    private Service findService() {
        try {
            return control.services().get(reference);
        } catch (SkepException e) {
            if (condition == WaitCondition.REMOVED && e.code().equals(ErrorCodes.NOT_FOUND)) {
                return findFromRemainingTasks();
            }
            throw e;
        }
    }

    /**
     * Reconstructs a removed service from its tasks that are still stopping. Returns null if no task remains, which
     * means that the removal is complete.
     */
    private Service findFromRemainingTasks() {
        return control.tasks().list().stream()
                .filter(task -> List.of(task.getServiceAnnotations().getName(), task.getServiceId())
                        .contains(reference))
                .findFirst()
                .map(task -> Service.newBuilder()
                        .setId(task.getServiceId())
                        .setSpec(ServiceSpec.newBuilder().setAnnotations(task.getServiceAnnotations()))
                        .build())
                .orElse(null);
    }
}
