package org.skep.compose.projects.commands;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.NodeContainers;
import org.skep.compose.projects.ContainerCopier;
import org.skep.compose.projects.LocalContainers;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code compose cp}: copies files between the user's files and a container. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose cp")
@Needs(Permission.EXEC)
@Command(name = "cp", description = "Copy files or folders between a service container and the local file system")
public final class ComposeCp implements ShellCommand, Validatable {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Recorded
    @Option(
            names = "--index",
            paramLabel = "N",
            description = "Index of the container if the service has several replicas (default 1)")
    private int index = 1;

    @Recorded
    @Parameters(
            index = "0",
            paramLabel = "SERVICE:PATH|PATH|-",
            description = "Source path; - reads a tar archive from standard input")
    private String from;

    @Recorded
    @Parameters(
            index = "1",
            paramLabel = "SERVICE:PATH|PATH|-",
            description = "Destination path; - writes a tar archive to standard output")
    private String to;

    private final Control control;
    private final List<NodeContainers> containerEngines;

    @Activate
    public ComposeCp(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this.control = control;
        this.containerEngines = containerEngines;
    }

    /** A path in a container. */
    private record ContainerPath(String service, String path) {

        static Optional<ContainerPath> of(String text) {
            int colon = text.indexOf(':');
            return colon <= 0 || text.startsWith("/") || text.startsWith(".")
                    ? Optional.empty()
                    : Optional.of(new ContainerPath(text.substring(0, colon), text.substring(colon + 1)));
        }
    }

    @Override
    public void validate() {
        Optional<ContainerPath> source = ContainerPath.of(from);
        Optional<ContainerPath> target = ContainerPath.of(to);
        if (source.isPresent() == target.isPresent()) {
            throw SkepException.user(
                    "ARGUMENTS_INVALID",
                    "cannot copy " + from + " to " + to + ": exactly one of the paths must be in a container",
                    "write a container path as SERVICE:PATH");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Optional<ContainerPath> source = ContainerPath.of(from);
        Optional<ContainerPath> target = ContainerPath.of(to);
        ContainerCopier copier = new ContainerCopier(
                new LocalContainers(new ProjectServices(control, project.name(session)), containerEngines), session);
        try {
            if (source.isPresent()) {
                copier.copyOut(source.get().service(), index, source.get().path(), to);
            } else {
                copier.copyIn(from, target.get().service(), index, target.get().path());
            }
        } catch (IOException e) {
            throw SkepException.external("COPY_FAILED", "cannot copy " + from + ": " + IoReasons.of(e), "", e);
        }
        return Outcome.done();
    }
}
