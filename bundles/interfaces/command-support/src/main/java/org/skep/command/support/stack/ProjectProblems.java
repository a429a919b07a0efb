package org.skep.command.support.stack;

import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.runtime.SwarmImageName;
import org.skep.compose.Problem;
import org.skep.compose.Project;

/** Reports all errors and warnings of Compose files at once. */
public final class ProjectProblems {

    private ProjectProblems() {}

    /** Prints the warnings. Returns a failure with the errors, or empty if there are none. */
    public static Optional<Outcome> report(List<Problem> problems, Session session) {
        problems.stream()
                .filter(problem -> !problem.fatal())
                .forEach(problem -> session.err().println("warning: " + problem));
        session.err().flush();
        List<SkepException> errors = problems.stream()
                .filter(Problem::fatal)
                .map(problem -> SkepException.user("COMPOSE_INVALID", problem.toString(), ""))
                .toList();
        return errors.isEmpty() ? Optional.empty() : Optional.of(new Outcome.Several(List.of(), errors));
    }

    /** Warns about each service with a {@code build} section whose image the swarm does not store. */
    public static void warnAboutBuilds(Project project, Session session) {
        project.services().forEach((name, service) -> {
            String image = service.spec().getTask().getContainer().getImage();
            if (service.build().isPresent() && !SwarmImageName.hasHost(image)) {
                session.err()
                        .println("warning: services." + name + ": without --build, the nodes need the image " + image
                                + "; to build the image, run \"skep stack deploy --build " + project.name()
                                + "\" in the project's directory");
            }
        });
        session.err().flush();
    }
}
