package org.skep.shell.commands.stack;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.compose.ArchivedFiles;
import org.skep.compose.LocalFiles;
import org.skep.compose.Sources;
import org.skep.control.access.Permission;

/**
 * The files of a project, where the user is: in the local client's directory, or on standard input.
 *
 * @param directory that file names begin from; empty if the user has none on this host
 * @param input what came on standard input, if that is a file
 * @param others where all other files are
 */
record ProjectFiles(String directory, Optional<byte[]> input, Sources others) implements Sources {

    private static final String INPUT = "-";
    private static final int LARGEST_INPUT = 8 << 20;

    /** The project's directory as the local client names it. */
    static ProjectFiles of(Session session, String directory) {
        return new ProjectFiles(resolve(session, directory), Optional.empty(), onHost(session));
    }

    /** Standard input: a compose file, or an archive of the whole project. */
    static ProjectFiles ofInput(Session session) {
        BufferedInputStream in = new BufferedInputStream(session.in());
        try {
            if (ArchivedFiles.isNext(in)) {
                return new ProjectFiles("", Optional.empty(), ArchivedFiles.read(in));
            }
            byte[] file = in.readNBytes(LARGEST_INPUT + 1);
            if (file.length == 0) {
                throw SkepException.user(
                        "NO_INPUT",
                        "nothing came on standard input",
                        "send a compose file, or a project with \"tar c .\"");
            }
            return new ProjectFiles(resolve(session, ""), Optional.of(file), onHost(session));
        } catch (IOException e) {
            throw SkepException.external(
                    "INPUT_FAILED", "cannot read the project on standard input: " + IoReasons.of(e), "", e);
        }
    }

    private static String resolve(Session session, String directory) {
        String here = session.environment("SKEP_PWD").orElse("");
        return here.isEmpty()
                ? directory
                : Path.of(here).resolve(directory).normalize().toString();
    }

    /** Only an admin may read files of a host. */
    private static Sources onHost(Session session) {
        return Permission.HOST_FILES.isGrantedTo(session.role()) ? new LocalFiles() : new Forbidden();
    }

    @Override
    public byte[] read(String path, int most) throws IOException {
        if (path.equals(INPUT) && input.isPresent()) {
            return Arrays.copyOf(input.get(), Math.min(most, input.get().length));
        }
        if (others instanceof LocalFiles && !Path.of(path).isAbsolute()) {
            throw new FileSystemException(
                    path, null, "this session has no directory: send the project with \"tar c .\"");
        }
        return others.read(path, most);
    }

    @Override
    public boolean exists(String path) {
        return (!(others instanceof LocalFiles) || Path.of(path).isAbsolute()) && others.exists(path);
    }

    private record Forbidden() implements Sources {

        @Override
        public byte[] read(String path, int most) throws IOException {
            throw path.isEmpty()
                    ? new NoSuchFileException(path)
                    : new FileSystemException(
                            path,
                            null,
                            "reading files of this host needs the role admin: send the project with \"tar c .\"");
        }

        @Override
        public boolean exists(String path) {
            return false;
        }
    }
}
