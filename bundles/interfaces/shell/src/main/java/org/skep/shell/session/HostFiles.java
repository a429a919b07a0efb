package org.skep.shell.session;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.file.DurableFile;
import org.skep.api.file.FileContent;
import org.skep.api.file.NamedFile;
import org.skep.control.access.Permission;

/**
 * A session's access to the files of the daemon's host.
 *
 * @param workingDirectory the base of relative names, which only a local client has
 */
record HostFiles(Role role, Optional<String> workingDirectory) implements SessionFiles {

    @Override
    public InputStream open(String file) {
        requireAccess("reading", "send the content on standard input and use '-' as the file name");
        Path path = resolve(file);
        try {
            return NamedFile.open(path);
        } catch (IOException e) {
            throw SessionFiles.unreadable(path.toString(), e);
        }
    }

    @Override
    public Optional<Path> write(String file, FileContent content) {
        requireAccess("writing", "use '-' as the file name to write to standard output");
        Path path = resolve(file);
        try {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                throw SessionFiles.exists(path.toString());
            }
            DurableFile.write(path, content);
            return Optional.of(path);
        } catch (IOException e) {
            throw SessionFiles.unwritable(path.toString(), e);
        }
    }

    @Override
    public List<String> startingWith(String prefix) {
        String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        try {
            requireAccess("listing", "");
            try (Stream<Path> files = Files.list(resolve(directory))) {
                return files.filter(file -> (directory + file.getFileName()).startsWith(prefix))
                        .limit(MAX_CANDIDATES)
                        .map(file -> directory + file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                        .toList();
            }
        } catch (IOException | SkepException e) {
            return List.of();
        }
    }

    private void requireAccess(String operation, String hint) {
        if (!Permission.HOST_FILES.isGrantedTo(role)) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    operation + " files of this host needs the role admin; you are " + ShellSession.roleName(role),
                    hint);
        }
    }

    private Path resolve(String file) {
        try {
            Path path = Path.of(file);
            if (path.isAbsolute()) {
                return path;
            }
            return workingDirectory
                    .map(Path::of)
                    .filter(Path::isAbsolute)
                    .map(directory -> directory.resolve(path).normalize())
                    .orElseThrow(
                            () -> SkepException.user(
                                    "FILE_RELATIVE",
                                    "the file name '" + file
                                            + "' is relative, and this session has no working directory",
                                    "use an absolute path, or send the content on standard input and use '-' as the file name"));
        } catch (InvalidPathException e) {
            throw SkepException.user("FILE_INVALID", "'" + file + "' is not a valid file name", "");
        }
    }
}
