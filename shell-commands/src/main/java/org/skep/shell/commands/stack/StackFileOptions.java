package org.skep.shell.commands.stack;

import java.util.List;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.StandardInput;
import org.skep.api.swarm.ServiceOption;
import org.skep.command.support.stack.ArchiveReader;
import org.skep.command.support.stack.SessionProjectReader;
import org.skep.compose.ArchivedFiles;
import org.skep.compose.Dialect;
import org.skep.compose.Project;
import org.skep.compose.reader.ComposeReader.Joined;
import picocli.CommandLine.Option;

/** The options that select the Compose files of a stack. */
@StandardInput(StandardInput.Kind.COMPOSE)
public final class StackFileOptions {

    @Recorded
    @Option(
            names = {"-c", "--compose-file"},
            paramLabel = "FILE|-",
            split = ",",
            description = "Compose file, or - for standard input; later files override earlier ones"
                    + " (default: compose.yaml or another standard name, in this directory or a parent)")
    private List<String> files = List.of();

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "Environment file to use instead of .env; repeatable")
    private List<String> envFiles = List.of();

    @Recorded
    @Option(names = "--profile", paramLabel = "NAME", description = "Profile to enable; repeatable")
    private List<String> profiles = List.of();

    /**
     * Reads the project, including its errors and warnings.
     *
     * @param name the stack name, or empty to use the project name
     * @param directory the project directory, or {@code -} for standard input
     */
    Project read(Session session, String name, String directory, List<ServiceOption> options) {
        return read(session, name, directory, options, ArchivedFiles::read);
    }

    Project read(
            Session session, String name, String directory, List<ServiceOption> options, ArchiveReader archiveReader) {
        return projectReader(name)
                .read(
                        session,
                        name,
                        directory,
                        archiveReader,
                        (reader, request) -> reader.read(request.withServiceOptions(options)));
    }

    /**
     * As {@link #read}, but merges the files into one document.
     *
     * @param interpolate whether to interpolate variables
     */
    Joined merge(Session session, String directory, boolean interpolate) {
        return projectReader("").read(session, "", directory, (reader, request) -> reader.join(request, interpolate));
    }

    private SessionProjectReader projectReader(String name) {
        return new SessionProjectReader(
                files,
                envFiles,
                profiles,
                Dialect.STACK,
                "send the project on standard input: \"tar c . | ssh HOST stack deploy " + name + " -\"");
    }
}
