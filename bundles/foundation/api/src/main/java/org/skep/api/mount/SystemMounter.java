package org.skep.api.mount;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.util.ChildProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Mounter} that runs the host's {@code mount} and {@code umount} commands, with helpers such as
 * {@code mount.nfs}.
 */
public final class SystemMounter implements Mounter {

    private static final Logger LOG = LoggerFactory.getLogger(SystemMounter.class);
    private static final int MOUNT_POINT_FIELD = 4;
    private static final int OCTAL = 8;
    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /**
     * The unmount timeout is short, because the task has ended and there is no benefit in waiting for an unresponsive
     * server.
     */
    private static final Duration UNMOUNT_TIMEOUT = Duration.ofSeconds(10);

    private final List<String> mount;
    private final List<String> umount;
    private final Path mountInfo;
    private final Duration timeout;
    private final Duration unmountTimeout;

    public SystemMounter() {
        this(List.of("mount"), List.of("umount"), Path.of("/proc/self/mountinfo"), Duration.ofSeconds(60));
    }

    /**
     * @param mount the command that mounts, without its arguments
     * @param umount the command that unmounts, without its arguments
     * @param mountInfo the kernel's mount table
     * @param timeout how long a command may run
     */
    public SystemMounter(List<String> mount, List<String> umount, Path mountInfo, Duration timeout) {
        this.mount = mount;
        this.umount = umount;
        this.mountInfo = mountInfo;
        this.timeout = timeout;
        this.unmountTimeout = timeout.compareTo(UNMOUNT_TIMEOUT) < 0 ? timeout : UNMOUNT_TIMEOUT;
    }

    @Override
    public void mount(Origin origin, Path directory) throws InterruptedException {
        List<String> command = withArguments(mount, "-t", origin.type());
        if (!origin.options().isEmpty()) {
            command.addAll(List.of("-o", String.join(",", origin.options())));
        }
        command.addAll(List.of(origin.source(), directory.toString()));
        run(command, timeout);
    }

    @Override
    public void unmount(Path directory) throws InterruptedException {
        try {
            run(withArguments(umount, directory.toString()), unmountTimeout);
        } catch (MountException e) {
            if (mounted(directory).isPresent()) {
                LOG.info("cannot unmount {} normally, so it is detached by force: {}", directory, e.getMessage());
                forceUnmount(directory);
            }
        }
    }

    /** Performs a lazy unmount. The kernel releases the file system when no process uses it any more. */
    private void forceUnmount(Path directory) throws InterruptedException {
        try {
            // Skip the NFS helper (-i) and path canonicalization (-c), because both would contact the server.
            // Do not use -f, which also fails the writes of other volumes on the same export.
            run(withArguments(umount, "-i", "-c", "-l", directory.toString()), unmountTimeout);
        } catch (MountException e) {
            // umount may time out on an unreachable server after the mount is already detached.
            if (mounted(directory).isPresent()) {
                throw e;
            }
        }
    }

    @Override
    public Optional<String> mounted(Path directory) {
        // Read the mount table, because accessing the directory would hang if its server is unreachable.
        try {
            // Decode leniently. A path that is not UTF-8 is not one of Skep's mounts, and must not make the whole table
            // unreadable.
            String table = new String(Files.readAllBytes(mountInfo), StandardCharsets.UTF_8);
            return Arrays.stream(table.split("\n"))
                    .map(line -> line.split(" "))
                    .filter(fields -> fields.length > MOUNT_POINT_FIELD)
                    .filter(fields -> unescape(fields[MOUNT_POINT_FIELD]).equals(directory.toString()))
                    .reduce((first, last) -> last)
                    .map(SystemMounter::source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the mount source of a mountinfo line. The optional fields end with a dash, which is followed by the file
     * system type and the source.
     */
    private static String source(String[] fields) {
        int dash = List.of(fields).lastIndexOf("-");
        return unescape(fields[dash + 2]);
    }

    /** Decodes the octal escapes with which the kernel writes spaces and other special characters in mountinfo. */
    private static String unescape(String field) {
        return OCTAL_ESCAPE
                .matcher(field)
                .replaceAll(
                        octal -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), OCTAL))));
    }

    private static List<String> withArguments(List<String> command, String... more) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(more));
        return words;
    }

    private static void run(List<String> command, Duration timeout) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("LC_ALL", "C");
        try {
            ChildProcess.Result result = ChildProcess.run(builder, new byte[0], timeout);
            if (result.status() != 0) {
                throw new MountException(reason(result.output(), result.status()));
            }
        } catch (TimeoutException e) {
            throw new MountException("no answer in " + timeout.toSeconds() + " s");
        } catch (IOException e) {
            throw new MountException("cannot run " + command.get(0) + ": " + e.getMessage());
        }
    }

    private static String reason(String output, int status) {
        String reason = output.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
        return reason.isEmpty() ? "exit status " + status : reason;
    }
}
