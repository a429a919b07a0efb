package org.skep.shell.remote;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.FileContent;
import org.skep.shell.remote.ClientCall.Operation;

/**
 * The machine of a user who runs {@code skep -H}. File names are as the user typed them, or results of
 * {@link #resolve}. The client decides which files it serves, and nothing that it sends can be trusted.
 */
public final class RemoteClient {

    /** The SSH command whose input and output carry the frames of {@code org.skep.shell.frames}. */
    public static final String COMMAND = "client dial-stdio";

    private final CallChannel calls;
    private final ClientPaths paths;
    private final String workingDirectory;
    private final Consumer<InetSocketAddress> permitForwarding;
    private final AtomicInteger streams = new AtomicInteger();

    /** A file, or a directory with the content of its {@code .dockerignore} file. */
    public record Tree(String path, String ignoreRules) {}

    /** @param permitForwarding lets the client's SSH connection reach an address */
    public RemoteClient(
            CallChannel calls,
            ClientPaths paths,
            String workingDirectory,
            Consumer<InetSocketAddress> permitForwarding) {
        this.calls = calls;
        this.paths = paths;
        this.workingDirectory = workingDirectory;
        this.permitForwarding = permitForwarding;
    }

    /** Returns empty if the session's files are on the daemon's host. */
    public static Optional<RemoteClient> of(Session session) {
        return session instanceof RemoteSession remote ? remote.remoteClient() : Optional.empty();
    }

    /** Converts a file name that the session's user has typed to POSIX syntax. */
    public static String posixName(Session session, String name) {
        return of(session).map(client -> client.paths.toDaemon(name)).orElse(name);
    }

    /** Returns the absolute path of a file, in POSIX syntax. */
    public String resolve(String name) {
        try {
            return Path.of("/", workingDirectory)
                    .resolve(paths.toDaemon(name))
                    .normalize()
                    .toString();
        } catch (InvalidPathException e) {
            throw SkepException.user("FILE_INVALID", "'" + name + "' is not a valid file name", "");
        }
    }

    /** Returns the absolute path of a file in the client's syntax, for messages. */
    public String describe(String name) {
        return paths.toClient(resolve(name));
    }

    public boolean exists(String name) throws IOException {
        try {
            call(Operation.EXISTS, resolve(name));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** The name of a directory ends with a slash. */
    public List<String> list(String directory) throws IOException {
        return Arrays.stream(call(Operation.LIST, resolve(directory)).split("\0"))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Requests a variable that the client did not send with the command. The client may ask the user. */
    public String variable(String name) throws IOException {
        return call(Operation.VARIABLE, name);
    }

    /** Returns a loopback port of the client's machine that leads to the address. */
    public int forward(InetSocketAddress address) throws IOException {
        permitForwarding.accept(address);
        return Integer.parseInt(
                call(Operation.FORWARD, address.getAddress().getHostAddress(), Integer.toString(address.getPort())));
    }

    public InputStream open(String name) throws IOException {
        return new Download(Operation.READ, List.of(resolve(name)));
    }

    /**
     * Returns a tar archive whose names are the absolute paths without the first slash. A path that does not exist is
     * left out.
     *
     * @param excluded the files to leave out of directories
     */
    public InputStream pack(List<Tree> trees, Collection<String> excluded) throws IOException {
        List<String> arguments = new ArrayList<>();
        trees.forEach(tree -> arguments.addAll(
                List.of(resolve(tree.path()), tree.ignoreRules().replace("\0", ""))));
        arguments.add("");
        excluded.forEach(file -> arguments.add(resolve(file)));
        return new Download(Operation.PACK, arguments);
    }

    /** Creates a file, unless the file exists. No partial file remains after a failure. */
    public void create(String name, FileContent content) throws IOException {
        upload(Operation.CREATE, resolve(name), content);
    }

    /** Extracts a tar archive of one file or directory to the path, or into the path if the path is a directory. */
    public void unpack(String name, FileContent archive) throws IOException {
        upload(Operation.UNPACK, resolve(name), archive);
    }

    private String call(Operation operation, String... arguments) throws IOException {
        return calls.call(ClientCall.of(operation, 0, List.of(arguments)), arguments[0])
                .text();
    }

    private void upload(Operation operation, String path, FileContent content) throws IOException {
        int stream = streams.incrementAndGet();
        try {
            calls.call(ClientCall.of(operation, stream, List.of(path)), path);
            OutputStream out = new BufferedOutputStream(new Upload(stream, path), ClientCall.CHUNK_SIZE);
            content.writeTo(out);
            out.flush();
            calls.call(ClientCall.of(Operation.COMMIT, stream, List.of()), path);
        } finally {
            closeStream(stream);
        }
    }

    /** Does not wait for the reply, because the thread may be interrupted. */
    private void closeStream(int stream) {
        var _ = calls.send(ClientCall.of(Operation.CLOSE, stream, List.of()));
    }

    private final class Upload extends OutputStream {

        private final int stream;
        private final String path;

        Upload(int stream, String path) {
            this.stream = stream;
            this.path = path;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int start = offset; start < offset + length; start += ClientCall.CHUNK_SIZE) {
                byte[] chunk =
                        Arrays.copyOfRange(bytes, start, Math.min(start + ClientCall.CHUNK_SIZE, offset + length));
                calls.call(new ClientCall(Operation.DATA, stream, chunk), path);
            }
        }
    }

    private final class Download extends InputStream {

        private final int stream = streams.incrementAndGet();
        private final String path;
        private ByteArrayInputStream chunk;
        private boolean ended;

        Download(Operation operation, List<String> arguments) throws IOException {
            path = arguments.getFirst();
            try {
                fetch(ClientCall.of(operation, stream, arguments));
            } catch (IOException e) {
                closeStream(stream);
                throw e;
            }
        }

        private void fetch(ClientCall call) throws IOException {
            chunk = new ByteArrayInputStream(calls.call(call, path).content());
            ended = chunk.available() < ClientCall.CHUNK_SIZE;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (chunk.available() == 0 && !ended) {
                fetch(ClientCall.of(Operation.NEXT, stream, List.of()));
            }
            return chunk.read(bytes, offset, length);
        }

        @Override
        public int available() {
            return chunk.available();
        }

        @Override
        public void close() {
            if (!ended) {
                closeStream(stream);
            }
        }
    }
}
