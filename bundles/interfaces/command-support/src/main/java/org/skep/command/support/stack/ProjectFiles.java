package org.skep.command.support.stack;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.api.util.RequestMemory;
import org.skep.compose.ArchivedFiles;
import org.skep.compose.LocalFiles;
import org.skep.compose.Sources;
import org.skep.control.access.Permission;
import org.skep.shell.remote.RemoteClient;

/**
 * The files of a project, read from the client's working directory or from standard input.
 *
 * @param directory the base of relative file names, or empty if the session has no directory on this host
 * @param stdinComposeFile the Compose file from standard input, if there is one
 * @param otherFiles the source of all other files
 */
record ProjectFiles(String directory, Optional<byte[]> stdinComposeFile, Sources otherFiles) implements Sources {

    private static final String STDIN = "-";
    private static final int MAX_STDIN_SIZE = 8 << 20;
    private static final String SEND_PROJECT =
            "run \"skep stack deploy\" or \"skep compose\" in the project's directory, or"
                    + " pipe \"tar c .\" into the command and use - as the file";

    /** Reads from a directory, which may be relative to the client's working directory. */
    static ProjectFiles of(Session session, String directory) {
        return new ProjectFiles(resolve(session, directory), Optional.empty(), userFiles(session));
    }

    /** Reads standard input, which holds a Compose file or an archive of the whole project. */
    static ProjectFiles ofStdin(Session session, ArchiveReader archiveReader) {
        BufferedInputStream in = new BufferedInputStream(session.typed() ? session.open(STDIN) : session.in());
        try {
            // Check whether the input starts with a tar or gzip header.
            if (ArchivedFiles.isNext(in)) {
                return new ProjectFiles("", Optional.empty(), archiveReader.read(in));
            }
            byte[] file = RequestMemory.current().read(in, MAX_STDIN_SIZE + 1);
            if (file.length == 0) {
                throw SkepException.user(
                        "NO_INPUT", "standard input is empty", "send a compose file, or a project with \"tar c .\"");
            }
            return new ProjectFiles(resolve(session, ""), Optional.of(file), userFiles(session));
        } catch (IOException e) {
            throw SkepException.external(
                    "INPUT_FAILED", "cannot read the project on standard input: " + IoReasons.of(e), "", e);
        }
    }

    private static String resolve(Session session, String directory) {
        // The client passes its working directory in SKEP_PWD.
        String workingDirectory = session.environment("SKEP_PWD").orElse("");
        return workingDirectory.isEmpty()
                ? directory
                : Path.of(workingDirectory).resolve(directory).normalize().toString();
    }

    /** Only an admin may read the files on this host. */
    private static Sources userFiles(Session session) {
        return RemoteClient.of(session)
                .<Sources>map(ClientFiles::new)
                .orElseGet(() ->
                        Permission.HOST_FILES.isGrantedTo(session.role()) ? new LocalFiles() : new ForbiddenFiles());
    }

    boolean isForbidden() {
        return otherFiles instanceof ForbiddenFiles;
    }

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        if (path.equals(STDIN) && stdinComposeFile.isPresent()) {
            return Arrays.copyOf(stdinComposeFile.get(), Math.min(maxBytes, stdinComposeFile.get().length));
        }
        if (otherFiles instanceof LocalFiles && !Path.of(path).isAbsolute()) {
            throw new FileSystemException(path, null, "this session has no working directory: " + SEND_PROJECT);
        }
        return otherFiles.read(path, maxBytes);
    }

    @Override
    public boolean exists(String path) {
        return (!(otherFiles instanceof LocalFiles) || Path.of(path).isAbsolute()) && otherFiles.exists(path);
    }

    private record ClientFiles(RemoteClient client) implements Sources {

        @Override
        public byte[] read(String path, int maxBytes) throws IOException {
            try (InputStream in = client.open(path)) {
                return RequestMemory.current().read(in, maxBytes);
            }
        }

        @Override
        public boolean exists(String path) {
            try {
                return client.exists(path);
            } catch (IOException e) {
                throw SkepException.user(
                        ErrorCodes.FILE_UNREADABLE,
                        "cannot read " + client.describe(path) + ": " + IoReasons.of(e),
                        "");
            }
        }
    }

    private record ForbiddenFiles() implements Sources {

        @Override
        public byte[] read(String path, int maxBytes) throws IOException {
            throw path.isEmpty()
                    ? new NoSuchFileException(path)
                    : new FileSystemException(
                            path, null, "reading files on this host requires the admin role: " + SEND_PROJECT);
        }

        @Override
        public boolean exists(String path) {
            return false;
        }
    }
}
