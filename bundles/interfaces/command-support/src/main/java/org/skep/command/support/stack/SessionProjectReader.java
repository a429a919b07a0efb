package org.skep.command.support.stack;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.compose.ArchivedFiles;
import org.skep.compose.Dialect;
import org.skep.compose.ProjectRequest;
import org.skep.compose.reader.ComposeReader;
import org.skep.shell.remote.RemoteClient;

/**
 * Reads Compose files with the working directory, environment and standard input of a session.
 *
 * @param files the file names, where {@code -} is standard input; empty for the default names
 * @param forbiddenHint the hint for a user who may not read files on this host
 */
public record SessionProjectReader(
        List<String> files, List<String> envFiles, List<String> profiles, Dialect dialect, String forbiddenHint) {

    private static final String STDIN = "-";

    /**
     * Variables that the {@code skep} clients add to the session. These variables are excluded from
     * interpolation, because the user did not set the variables.
     */
    private static final Set<String> CLIENT_VARIABLES =
            Set.of("SKEP_PWD", "SKEP_TZ", "SKEP_SCREEN", "SKEP_ANSWERS", "SKEP_WINDOWS");

    /**
     * @param name the project name, or empty to take it from the files
     * @param directory the project directory, or {@code -} for standard input
     * @param action the operation to run with the reader, which may be repeated
     */
    public <T> T read(
            Session session, String name, String directory, BiFunction<ComposeReader, ProjectRequest, T> action) {
        return read(session, name, directory, ArchivedFiles::read, action);
    }

    public <T> T read(
            Session session,
            String name,
            String directory,
            ArchiveReader archiveReader,
            BiFunction<ComposeReader, ProjectRequest, T> action) {
        boolean fromStdin = directory.equals(STDIN) || files.contains(STDIN);
        ProjectFiles source = fromStdin
                ? ProjectFiles.ofStdin(session, archiveReader)
                : ProjectFiles.of(session, RemoteClient.posixName(session, directory));
        if (!fromStdin && source.isForbidden()) {
            throw SkepException.user(
                    "FILE_FORBIDDEN", "reading files on this host requires the admin role", forbiddenHint);
        }
        // A remote client sends a variable with the first file that names it, so the project is then read again.
        while (true) {
            Map<String, String> variables = session.environment();
            try {
                T result = action.apply(new ComposeReader(source, dialect), request(session, name, source, variables));
                if (variables.equals(session.environment())) {
                    return result;
                }
            } catch (SkepException e) {
                if (variables.equals(session.environment())) {
                    throw e;
                }
            }
        }
    }

    private ProjectRequest request(Session session, String name, ProjectFiles source, Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.keySet().removeAll(CLIENT_VARIABLES);
        return new ProjectRequest(
                source.directory(),
                Optional.empty(),
                posixNames(session, files(source)),
                Optional.of(name).filter(value -> !value.isEmpty()),
                environment,
                posixNames(session, envFiles),
                Set.copyOf(profiles),
                Set.of(),
                List.of());
    }

    private static List<String> posixNames(Session session, List<String> names) {
        return names.stream().map(name -> RemoteClient.posixName(session, name)).toList();
    }

    /**
     * Returns the Compose files to read. The list contains {@code -} only if standard input holds a single Compose
     * file. If standard input holds an archive, the files are looked up in the archive.
     */
    private List<String> files(ProjectFiles source) {
        List<String> names = new ArrayList<>(files);
        if (source.stdinComposeFile().isEmpty()) {
            names.remove(STDIN);
        } else if (!names.contains(STDIN)) {
            names.add(0, STDIN);
        }
        return names;
    }
}
