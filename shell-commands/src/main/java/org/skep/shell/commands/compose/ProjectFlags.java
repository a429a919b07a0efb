package org.skep.shell.commands.compose;

import java.util.List;
import java.util.function.BiFunction;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.compose.ComposeReader;
import org.skep.compose.ComposeReader.Joined;
import org.skep.compose.Dialect;
import org.skep.compose.Problem;
import org.skep.compose.Project;
import org.skep.compose.ProjectRequest;
import org.skep.shell.commands.stack.ProjectReading;
import picocli.CommandLine.Option;

/** Which project a line means, as docker compose has it: mix it in. The shell also takes these flags in front of the command. */
public final class ProjectFlags {

    @Option(
            names = "--file",
            paramLabel = "FILE|-",
            description =
                    "Compose file, - for standard input: a file, or all of the project as \"tar c .\" sends it; repeatable."
                            + " As \"compose -f FILE\", too")
    private List<String> files = List.of();

    @Option(
            names = "--project-name",
            paramLabel = "NAME",
            description = "Name of the project, otherwise that of its directory. As \"compose -p NAME\", too")
    private String name = "";

    @Option(names = "--project-directory", paramLabel = "DIRECTORY", description = "Where the project is")
    private String directory = "";

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "File with variables, in place of .env; repeatable")
    private List<String> envFiles = List.of();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Profile whose services are wanted, too; repeatable")
    private List<String> profiles = List.of();

    @Option(
            names = {"--ansi", "--progress", "--parallel"},
            hidden = true,
            description = "How docker shows and hurries its work")
    void display(String how) {
        // Lines are plain here, and everything starts at once.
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
            description = "So always")
    void always(boolean on) {
        // Nothing to do.
    }

    /** For commands that deploy nothing, and so do not need the files of secrets and configs. */
    Project inspect(Session session, List<String> services) {
        return read(session, (reader, request) -> reader.inspect(request.withServices(services)));
    }

    /** @param services that the line names: who does wants them, and so their profiles */
    Project read(Session session, List<String> services) {
        return read(session, (reader, request) -> reader.read(request.withServices(services)));
    }

    /**
     * Its files as one.
     *
     * @param filled whether variables are to be filled in
     */
    Joined join(Session session, boolean filled) {
        return read(session, (reader, request) -> reader.join(request, filled));
    }

    /**
     * What the project is called, for who needs no more than that.
     *
     * @throws org.skep.api.SkepException with the first thing that is wrong with its files
     */
    String name(Session session) {
        if (!name.isEmpty()) {
            return name;
        }
        Project project = inspect(session, List.of());
        project.problems().stream().filter(Problem::fatal).findFirst().ifPresent(ProjectFlags::refuse);
        return project.name();
    }

    private static void refuse(Problem problem) {
        throw SkepException.user("COMPOSE_INVALID", problem.toString(), "");
    }

    private <T> T read(Session session, BiFunction<ComposeReader, ProjectRequest, T> result) {
        // Who has no directory on this host is in the project's.
        String place = session.environment("SKEP_PWD").isPresent() ? "" : directory;
        return new ProjectReading(
                        files,
                        envFiles,
                        profiles,
                        Dialect.COMPOSE,
                        "name the project with \"compose -p NAME\", or send it: \"tar c . | ssh HOST compose -f - -p NAME up -d\"")
                .read(
                        session,
                        name,
                        place,
                        (reader, request) ->
                                result.apply(reader, directory.isEmpty() ? request : request.in(directory)));
    }
}
