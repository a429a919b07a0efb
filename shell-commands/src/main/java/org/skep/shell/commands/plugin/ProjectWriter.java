package org.skep.shell.commands.plugin;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;

/** Writes a new project directory on the daemon's host. */
record ProjectWriter(Path directory) {

    /** Leaves no partial project. */
    void write(Map<String, String> files, String alternative) {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            throw exists(directory.toString());
        } catch (IOException e) {
            throw unwritable(directory.toString(), e, alternative);
        }
        try {
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = directory.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.writeString(path, file.getValue(), StandardOpenOption.CREATE_NEW);
            }
            inheritOwner();
        } catch (IOException e) {
            try {
                DirectoryTree.delete(directory);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw unwritable(directory.toString(), e, alternative);
        }
    }

    /** A daemon that runs as root would otherwise leave files in a user's directory that the user cannot change. */
    private void inheritOwner() throws IOException {
        if (!Files.getAttribute(directory, "unix:uid").equals(0)) {
            return;
        }
        PosixFileAttributes parent = Files.readAttributes(directory.getParent(), PosixFileAttributes.class);
        try (Stream<Path> tree = Files.walk(directory)) {
            // Directories come last, so that the new owner cannot replace an entry that is still to be changed.
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                view.setGroup(parent.group());
                view.setOwner(parent.owner());
            }
        }
    }

    static SkepException exists(String directory) {
        return SkepException.user("FILE_EXISTS", directory + " already exists", "choose another name, or remove it");
    }

    static SkepException unwritable(String directory, IOException cause, String hint) {
        return SkepException.user("FILE_UNWRITABLE", "cannot write " + directory + ": " + IoReasons.of(cause), hint);
    }
}
