package org.skep.shell.commands.stack;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.compose.ComposeReader;
import org.skep.compose.Dialect;
import org.skep.compose.ProjectRequest;
import org.skep.control.access.Permission;

/**
 * Reads compose files where the user is.
 *
 * @param files {@code -} is standard input; if there are none, those with the usual names
 * @param sending how the files are sent by who may not read those of this host
 */
public record ProjectReading(
        List<String> files, List<String> envFiles, List<String> profiles, Dialect dialect, String sending) {

    private static final String INPUT = "-";

    /** The local clients add these variables. Only variables that the user has set are interpolated. */
    private static final Set<String> CLIENT_VARIABLES = Set.of("SKEP_PWD", "SKEP_TZ", "SKEP_SCREEN", "SKEP_ANSWERS");

    /**
     * @param name of the project; empty to take that of the files
     * @param place the project's directory; {@code -} if it comes on standard input
     * @param result what is wanted of the files
     */
    public <T> T read(Session session, String name, String place, BiFunction<ComposeReader, ProjectRequest, T> result) {
        boolean sent = place.equals(INPUT) || files.contains(INPUT);
        ProjectFiles source = sent ? ProjectFiles.ofInput(session) : ProjectFiles.of(session, place);
        if (!sent && !Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user("FILE_FORBIDDEN", "reading files of this host needs the role admin", sending);
        }
        Map<String, String> environment = new HashMap<>(session.environment());
        environment.keySet().removeAll(CLIENT_VARIABLES);
        ProjectRequest request = new ProjectRequest(
                source.directory(),
                Optional.empty(),
                files(source),
                Optional.of(name).filter(given -> !given.isEmpty()),
                environment,
                envFiles,
                Set.copyOf(profiles),
                Set.of());
        return result.apply(new ComposeReader(source, dialect), request);
    }

    /** In an archive, files are found as in a directory. */
    private List<String> files(ProjectFiles source) {
        List<String> wanted = new ArrayList<>(files);
        if (source.input().isEmpty()) {
            wanted.remove(INPUT);
        } else if (!wanted.contains(INPUT)) {
            wanted.add(0, INPUT);
        }
        return wanted;
    }
}
