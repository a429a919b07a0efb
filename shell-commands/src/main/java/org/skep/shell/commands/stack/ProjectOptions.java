package org.skep.shell.commands.stack;

import java.util.List;
import org.skep.api.command.Session;
import org.skep.compose.ComposeReader;
import org.skep.compose.ComposeReader.Joined;
import org.skep.compose.Dialect;
import org.skep.compose.Project;
import picocli.CommandLine.Option;

/** Which compose files a line means: mix it in. */
public final class ProjectOptions {

    @Option(
            names = {"-c", "--compose-file"},
            paramLabel = "FILE|-",
            split = ",",
            description = "Compose file, - for standard input; later ones override earlier ones"
                    + " (default: compose.yaml and its like, here or above)")
    private List<String> files = List.of();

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

    /**
     * What the files make, with all that is wrong with them.
     *
     * @param name of the stack; empty to take the project's
     * @param place the project's directory; {@code -} if it comes on standard input
     */
    Project read(Session session, String name, String place) {
        return reading(name).read(session, name, place, ComposeReader::read);
    }

    /**
     * As {@link #read}: the files as one.
     *
     * @param filled whether variables are to be filled in
     */
    Joined join(Session session, String place, boolean filled) {
        return reading("").read(session, "", place, (reader, request) -> reader.join(request, filled));
    }

    private ProjectReading reading(String name) {
        return new ProjectReading(
                files,
                envFiles,
                profiles,
                Dialect.STACK,
                "send the project on standard input: \"tar c . | ssh HOST stack deploy " + name + " -\"");
    }
}
