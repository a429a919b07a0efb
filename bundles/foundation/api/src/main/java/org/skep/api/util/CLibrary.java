package org.skep.api.util;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Calls functions of the GNU C library. An argument is an {@code Integer}, a string as a {@code String} or as bytes, a
 * list of strings or a {@link MemorySegment}. Closing this object frees its memory.
 */
@SuppressWarnings("restricted")
final class CLibrary implements AutoCloseable {

    /** The default lookup would load a file of the JDK, which an update of Java may have removed. */
    private static final SymbolLookup SYMBOLS = load();

    /** Before glibc 2.34, {@code posix_spawn} cannot keep the JVM's open files from the program. */
    static final boolean CAN_SPAWN =
            SYMBOLS.find("posix_spawn_file_actions_addclosefrom_np").isPresent();

    private static final int EINTR = 4;
    private static final int MAX_ARGUMENTS = 6;
    private static final int MAX_MESSAGE_BYTES = 1024;

    /**
     * One handle calls all functions, because Java generates code for each signature. On Linux, integers and pointers
     * are passed alike, and a function ignores surplus arguments.
     */
    private static final class Downcall {
        static final MethodHandle HANDLE = Linker.nativeLinker()
                .downcallHandle(
                        FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS),
                        Linker.Option.captureCallState("errno"));
        static final long ERRNO = Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno"));
    }

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment callState = arena.allocate(Linker.Option.captureStateLayout());

    private static SymbolLookup load() {
        try {
            return SymbolLookup.libraryLookup("libc.so.6", Arena.global());
        } catch (IllegalArgumentException _) {
            return _ -> Optional.empty();
        }
    }

    /** Returns zeroed memory, with the alignment that any structure needs. */
    MemorySegment allocate(int bytes) {
        return arena.allocate(bytes, Long.BYTES);
    }

    /** Calls a function that reports a failure with -1 and {@code errno}. Repeats the call after a signal. */
    void call(String function, Object... arguments) throws IOException {
        while ((int) invoke(function, arguments).address() == -1) {
            int error = callState.get(JAVA_INT, Downcall.ERRNO);
            if (error != EINTR) {
                throw failure(error);
            }
        }
    }

    /** Calls a function that returns 0 or the number of an error, as {@code posix_spawn} does. */
    void callPosix(String function, Object... arguments) throws IOException {
        check(tryPosix(function, arguments));
    }

    /** Like {@link #callPosix}, but returns the number of the error. */
    int tryPosix(String function, Object... arguments) throws IOException {
        return (int) invoke(function, arguments).address();
    }

    void check(int error) throws IOException {
        if (error != 0) {
            throw failure(error);
        }
    }

    private IOException failure(int error) throws IOException {
        return new IOException(
                invoke("strerror", error).reinterpret(MAX_MESSAGE_BYTES).getString(0));
    }

    private MemorySegment invoke(String function, Object... arguments) throws IOException {
        MemorySegment[] words = new MemorySegment[MAX_ARGUMENTS];
        Arrays.fill(words, MemorySegment.NULL);
        for (int i = 0; i < arguments.length; i++) {
            words[i] = toWord(arguments[i]);
        }
        MemorySegment address = SYMBOLS.findOrThrow(function);
        try {
            return (MemorySegment) Downcall.HANDLE.invokeExact(
                    address, callState, words[0], words[1], words[2], words[3], words[4], words[5]);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function threw a checked exception", e);
        }
    }

    private MemorySegment toWord(Object argument) throws IOException {
        return switch (argument) {
            case Integer number -> MemorySegment.ofAddress(number);
            // C would silently drop the rest of the text.
            case String text when text.indexOf(0) >= 0 -> throw new IOException("an argument contains a NUL character");
            case String text -> arena.allocateFrom(text);
            case byte[] text -> arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(text, text.length + 1));
            case List<?> texts -> {
                MemorySegment pointers = arena.allocate(ADDRESS, texts.size() + 1L);
                for (int i = 0; i < texts.size(); i++) {
                    pointers.setAtIndex(ADDRESS, i, toWord(texts.get(i)));
                }
                yield pointers;
            }
            default -> (MemorySegment) argument;
        };
    }

    @Override
    public void close() {
        arena.close();
    }
}
