package org.skep.api.util;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One call of {@code posix_spawn}. Java either copies the JVM's page tables for each program, or uses a helper program
 * that refuses to work after an update of Java.
 */
final class PosixSpawn implements AutoCloseable {

    static final int STDIN = 0;
    static final int STDOUT = 1;
    static final int STDERR = 2;

    private static final int O_RDONLY = 0;
    private static final int O_WRONLY_CREAT = 0101;
    private static final int O_TRUNC = 01000;
    private static final int O_APPEND = 02000;
    private static final int FILE_MODE = 0666;
    private static final int POSIX_SPAWN_SETSIGDEF = 4;
    private static final int POSIX_SPAWN_SETSIGMASK = 8;
    private static final int ENOEXEC = 8;

    /** The signals 32 and 33, which glibc would otherwise leave ignored. */
    private static final long INTERNAL_SIGNALS = 3L << 31;

    private static final int SIGCHLD = 17;
    private static final int SIG_DFL = 0;
    private static final int SIGNAL_MASK = 0x7f;
    private static final int KILLED_STATUS = 128;

    /** More than the size of {@code posix_spawnattr_t}, {@code posix_spawn_file_actions_t} and {@code sigset_t}. */
    private static final int STRUCTURE_BYTES = 512;

    private final CLibrary c = new CLibrary();
    private final MemorySegment actions = c.allocate(STRUCTURE_BYTES);
    private final List<Integer> descriptors = new ArrayList<>();

    PosixSpawn() throws IOException {
        c.callPosix("posix_spawn_file_actions_init", actions);
    }

    /**
     * Connects a standard stream of the program.
     *
     * @return for a pipe, the file that opens this JVM's end; otherwise the null device
     */
    File connect(int stream, Redirect redirect) throws IOException {
        switch (redirect.type()) {
            case PIPE -> {
                return addPipe(stream);
            }
            case READ -> addFile(stream, redirect.file(), O_RDONLY);
            case WRITE -> addFile(stream, redirect.file(), O_WRONLY_CREAT | O_TRUNC);
            case APPEND -> addFile(stream, redirect.file(), O_WRONLY_CREAT | O_APPEND);
            case INHERIT -> {}
        }
        return Redirect.DISCARD.file();
    }

    /** Like {@link #connect}, but sends the standard error to the standard output. */
    File mergeErrors() throws IOException {
        c.callPosix("posix_spawn_file_actions_adddup2", actions, STDOUT, STDERR);
        return Redirect.DISCARD.file();
    }

    private File addPipe(int stream) throws IOException {
        MemorySegment ends = c.allocate(2 * Integer.BYTES);
        c.call("pipe", ends);
        int reading = ends.getAtIndex(JAVA_INT, 0);
        int writing = ends.getAtIndex(JAVA_INT, 1);
        descriptors.addAll(List.of(reading, writing));
        c.callPosix("posix_spawn_file_actions_adddup2", actions, stream == STDIN ? reading : writing, stream);
        // Java has no stream for the number of a descriptor.
        return new File("/proc/self/fd/" + (stream == STDIN ? writing : reading));
    }

    private void addFile(int stream, File file, int flags) throws IOException {
        c.callPosix("posix_spawn_file_actions_addopen", actions, stream, file.getPath(), flags, FILE_MODE);
    }

    /** Starts the program after its streams are connected, and returns its process ID. */
    int start(ProcessBuilder builder) throws IOException {
        c.callPosix("posix_spawn_file_actions_addclosefrom_np", actions, STDERR + 1);
        if (builder.directory() != null) {
            c.callPosix(
                    "posix_spawn_file_actions_addchdir_np",
                    actions,
                    builder.directory().getPath());
        }
        // The program would inherit the signals that the JVM blocks in this thread, such as SIGQUIT.
        MemorySegment attributes = c.allocate(STRUCTURE_BYTES);
        c.callPosix("posix_spawnattr_init", attributes);
        c.callPosix("posix_spawnattr_setsigmask", attributes, c.allocate(STRUCTURE_BYTES));
        MemorySegment defaults = c.allocate(STRUCTURE_BYTES);
        defaults.set(JAVA_LONG, 0, INTERNAL_SIGNALS);
        c.callPosix("posix_spawnattr_setsigdefault", attributes, defaults);
        c.callPosix("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
        // The kernel would keep no exit status if the JVM's parent has set this signal to be ignored.
        c.call("signal", SIGCHLD, SIG_DFL);
        List<Object> environment = builder.environment().entrySet().stream()
                .map(variable -> InheritedVariables.original(variable.getKey() + "=" + variable.getValue()))
                .toList();
        MemorySegment pid = c.allocate(Integer.BYTES);
        List<String> command = new ArrayList<>(builder.command());
        String program = command.getFirst();
        int error = c.tryPosix("posix_spawnp", pid, program, actions, attributes, command, environment);
        if (error == ENOEXEC) {
            // Like Java and execvp, run a script that has no "#!" line.
            command.set(
                    0,
                    program.contains("/")
                            ? program
                            : ChildProcess.find(program).map(Path::toString).orElse(program));
            command.addFirst("/bin/sh");
            error = c.tryPosix("posix_spawnp", pid, command.getFirst(), actions, attributes, command, environment);
        }
        c.check(error);
        return pid.get(JAVA_INT, 0);
    }

    /** Waits for a program, and returns its exit status, or 128 plus the number of the signal that killed it. */
    static int awaitExit(int pid) throws IOException {
        try (CLibrary c = new CLibrary()) {
            MemorySegment result = c.allocate(Integer.BYTES);
            c.call("waitpid", pid, result, 0);
            int status = result.get(JAVA_INT, 0);
            return (status & SIGNAL_MASK) == 0 ? status >> Byte.SIZE : KILLED_STATUS + (status & SIGNAL_MASK);
        }
    }

    @Override
    public void close() throws IOException {
        try (c) {
            for (int descriptor : descriptors) {
                c.call("close", descriptor);
            }
            c.callPosix("posix_spawn_file_actions_destroy", actions);
        }
    }
}
