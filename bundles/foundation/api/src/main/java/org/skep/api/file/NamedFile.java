package org.skep.api.file;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.skep.api.util.Threads;

/** Opens a file on this host whose path a user supplied. */
public final class NamedFile {

    private NamedFile() {}

    /**
     * Opens a regular file or a named pipe for reading.
     *
     * @throws IOException also if the path is a directory, or is specific to the user's process, such as
     *     {@code /dev/fd/63}
     */
    public static InputStream open(Path path) throws IOException {
        if (isProcessSpecific(path.normalize())) {
            throw new FileSystemException(
                    path.toString(),
                    null,
                    "the daemon cannot open a file descriptor of your shell: send the content on standard input and use '-' as the file name");
        }
        if (Files.isDirectory(path)) {
            throw new FileSystemException(path.toString(), null, "it is a directory");
        }
        return Files.exists(path) && !Files.isRegularFile(path) ? openPipe(path) : Files.newInputStream(path);
    }

    /** Opens the pipe on another thread, because opening a pipe blocks uninterruptibly until the pipe has a writer. */
    private static InputStream openPipe(Path path) throws IOException {
        CompletableFuture<InputStream> opened = new CompletableFuture<>();
        Threads.start("skep-pipe", () -> {
            try {
                opened.complete(Channels.newInputStream(Files.newByteChannel(path)));
            } catch (IOException e) {
                opened.completeExceptionally(e);
            }
        });
        try {
            return opened.get();
        } catch (ExecutionException e) {
            throw (IOException) e.getCause();
        } catch (InterruptedException e) {
            // Open the pipe for writing, because only a writer can unblock the thread that is still opening the pipe
            // for reading. Then close that thread's stream.
            try (SeekableByteChannel writer = Files.newByteChannel(path, READ, WRITE)) {
                opened.join().close();
            }
            Thread.currentThread().interrupt();
            throw new FileSystemException(path.toString(), null, "interrupted while waiting for a writer");
        }
    }

    /**
     * Whether the path refers to a different file in each process. For example, the path that bash passes for
     * {@code <(...)} would refer to one of the daemon's own file descriptors.
     */
    private static boolean isProcessSpecific(Path path) {
        return Stream.of("/dev/fd", "/dev/stdin", "/proc/self", "/proc/thread-self")
                .anyMatch(path::startsWith);
    }
}
