package org.skep.api.file;

import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/**
 * Produces readable I/O error messages. The messages of Java's file exceptions often contain only the file name, and
 * the cause appears only in the class name.
 */
public final class IoReasons {

    private IoReasons() {}

    /** Returns a short cause for the end of a message such as {@code cannot write FILE: permission denied}. */
    public static String of(Exception e) {
        return switch (e) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "no such file or directory";
            case NotDirectoryException _ -> "not a directory";
            case DirectoryNotEmptyException _ -> "the directory is not empty";
            case FileAlreadyExistsException exists -> {
                // Files.createDirectories throws this exception if the path exists but is not a directory.
                boolean directory = exists.getFile() != null && Files.isDirectory(Path.of(exists.getFile()));
                yield directory ? "it exists already" : "not a directory";
            }
            case CharacterCodingException _ -> "not UTF-8 text";
            case ClosedByInterruptException _ -> "interrupted";
            case FileSystemException known when known.getReason() != null -> known.getReason();
            default -> e.getMessage() == null ? "input or output failed" : e.getMessage();
        };
    }
}
