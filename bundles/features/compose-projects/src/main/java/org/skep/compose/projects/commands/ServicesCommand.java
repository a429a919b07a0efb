package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Optional;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that acts on the named services of a project, or on all of its services. */
abstract class ServicesCommand implements ShellCommand {

    @Mixin
    ComposeProjectOptions project = new ComposeProjectOptions();

    @Recorded
    @Parameters(paramLabel = "SERVICE", description = "Service names from the Compose files (default: all)")
    List<String> services = List.of();

    final Control control;

    ServicesCommand(Control control) {
        this.control = control;
    }

    final ProjectServices projectServices(Session session) {
        return new ProjectServices(control, project.name(session));
    }

    /** Like {@link #projectServices}, for a command that must not change the services of other Compose files. */
    final ProjectServices servicesToChange(Session session) {
        return project.readUnlessOnlyNamed(session, services)
                .map(file -> new ProjectServices(control, file.name(), Optional.of(file)))
                .orElseGet(() -> projectServices(session));
    }
}
