package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.StandardInput;
import org.skep.api.swarm.ServiceOption;
import org.skep.command.support.stack.SessionProjectReader;
import org.skep.compose.Dialect;
import org.skep.compose.Problem;
import org.skep.compose.Project;
import org.skep.compose.ProjectRequest;
import org.skep.compose.reader.ComposeReader;
import org.skep.compose.reader.ComposeReader.Joined;
import org.skep.shell.remote.RemoteClient;
import picocli.CommandLine.Option;

/** The Docker Compose options that select a project. The shell also accepts them before the subcommand. */
@StandardInput(StandardInput.Kind.COMPOSE)
public final class ComposeProjectOptions {

    @Recorded
    @Option(
            names = "--file",
            paramLabel = "FILE|-",
            description =
                    "Compose file; repeatable. With -, read a file or a project archive (\"tar c .\") from standard input."
                            + " Also \"compose -f FILE\"")
    private List<String> files = List.of();

    @Recorded
    @Option(
            names = "--project-name",
            paramLabel = "NAME",
            description = "Project name (default: the directory name). Also \"compose -p NAME\"")
    private String name = "";

    @Recorded
    @Option(
            names = "--project-directory",
            paramLabel = "DIRECTORY",
            description = "Project directory (default: that of the first Compose file)")
    private String directory = "";

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "Environment file to use instead of .env; repeatable")
    private List<String> envFiles = List.of();

    @Recorded
    @Option(names = "--profile", paramLabel = "NAME", description = "Profile to enable; repeatable")
    private List<String> profiles = List.of();

    @Option(
            names = {"--ansi", "--progress", "--parallel"},
            hidden = true,
            description = "Ignored; accepted for compatibility with Docker Compose")
    void ignoreOutputOption(String ignored) {
        // Output is always plain, and all services start in parallel.
    }

    @Option(
            names = {
                "--compatibility",
                "--verbose",
                "--no-ansi",
                "--no-color",
                "--all-resources",
                "--quiet-pull",
                "--quiet-build",
                "--force-rm"
            },
            hidden = true,
            description = "Ignored; accepted for compatibility with Docker Compose")
    void ignoreFlag(boolean ignored) {
        // These flags select behavior that is the default or does not apply.
    }

    /** Reads the project for a command that deploys nothing. Missing files of secrets and configs are only warnings. */
    Project inspect(Session session, List<String> services) {
        return read(session, (reader, request) -> reader.inspect(request.withServices(services)));
    }

    /**
     * Reads the project for a command that deploys it.
     *
     * @param services the services named on the command line, whose profiles are activated
     */
    Project read(Session session, List<String> services, List<ServiceOption> options) {
        return read(
                session,
                (reader, request) -> reader.read(request.withServices(services).withServiceOptions(options)));
    }

    /**
     * Merges the files into one document.
     *
     * @param interpolate whether to interpolate variables
     */
    Joined merge(Session session, boolean interpolate) {
        return read(session, (reader, request) -> reader.join(request, interpolate));
    }

    /**
     * Returns the project name. Reads the files only if the name was not given.
     *
     * @throws org.skep.api.SkepException with the first error in the files
     */
    String name(Session session) {
        return name.isEmpty() ? readValid(session, List.of()).name() : name;
    }

    /** As in Docker Compose, a project name without {@code --file} selects the project without reading any file. */
    Optional<Project> readUnlessOnlyNamed(Session session, List<String> services) {
        return !name.isEmpty() && files.isEmpty() ? Optional.empty() : Optional.of(readValid(session, services));
    }

    private Project readValid(Session session, List<String> services) {
        Project project = inspect(session, services);
        project.problems().stream().filter(Problem::fatal).findFirst().ifPresent(ComposeProjectOptions::throwInvalid);
        return project;
    }

    private static void throwInvalid(Problem problem) {
        throw SkepException.user("COMPOSE_INVALID", problem.toString(), "");
    }

    private <T> T read(Session session, BiFunction<ComposeReader, ProjectRequest, T> action) {
        // A plain SSH session has no working directory (SKEP_PWD), so resolve file names against --project-directory
        // instead.
        String baseDirectory = session.environment("SKEP_PWD").isPresent() ? "" : directory;
        return new SessionProjectReader(
                        files,
                        envFiles,
                        profiles,
                        Dialect.COMPOSE,
                        "name the project with \"compose -p NAME\", or send it: \"tar c . | ssh HOST compose -f - -p NAME up -d\"")
                .read(
                        session,
                        name,
                        baseDirectory,
                        (reader, request) -> action.apply(
                                reader,
                                directory.isEmpty()
                                        ? request
                                        : request.in(RemoteClient.posixName(session, directory))));
    }
}
