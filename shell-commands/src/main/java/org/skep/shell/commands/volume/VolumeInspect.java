package org.skep.shell.commands.volume;

import java.util.List;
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
import org.skep.command.support.FormatOption;
import org.skep.command.support.completion.VolumeNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.VolumeTree;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code volume inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more volumes")
public final class VolumeInspect implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "VOLUME",
            description = "Volume names",
            completionCandidates = VolumeNames.class)
    private List<String> references;

    @Mixin
    private FormatOption format = new FormatOption();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<WorkerVolumes> workerVolumes = new CopyOnWriteArrayList<>();

    private final Control control;

    @Activate
    public VolumeInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return format.print(
                references,
                reference -> WorkerVolumes.ifWorker(workerVolumes)
                        .map(worker -> worker.inspect(reference))
                        .orElseGet(() -> VolumeTree.of(control.volumes().get(reference))));
    }
}
