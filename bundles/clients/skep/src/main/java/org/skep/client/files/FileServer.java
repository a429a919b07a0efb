package org.skep.client.files;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.file.IoReasons;
import org.skep.archives.DockerIgnoreRules;
import org.skep.archives.HostFileCopier;
import org.skep.archives.TarStream;
import org.skep.shell.remote.ClientCall;
import org.skep.shell.remote.ClientPaths;

/** Reads and writes the user's files for the daemon, as far as {@link ServedPaths} permits. */
public final class FileServer implements AutoCloseable {

    private static final byte[] NOTHING = {};

    private final ServedPaths served;
    private final Supplier<Consumer<byte[]>> observers;
    private final Map<Integer, Download> downloads = new HashMap<>();
    private final Map<Integer, Upload> uploads = new HashMap<>();

    private record Download(InputStream in, Consumer<byte[]> observer) {}

    /** The data is collected in a temporary file, so that a failed command leaves no partial result. */
    private record Upload(Path target, Path temporary, boolean isArchive) {}

    /** @param observers supplies a consumer for the chunks of each file that is read; an empty chunk is the last */
    public FileServer(ServedPaths served, Supplier<Consumer<byte[]>> observers) {
        this.served = served;
        this.observers = observers;
    }

    public byte[] handle(ClientCall call) throws IOException {
        int stream = call.stream();
        switch (call.operation()) {
            case EXISTS -> requireExisting(path(call));
            case LIST -> {
                return list(path(call));
            }
            case READ -> {
                downloads.put(stream, new Download(open(path(call)), observers.get()));
                return next(stream);
            }
            case PACK -> {
                downloads.put(stream, new Download(pack(call.arguments()), _ -> {}));
                return next(stream);
            }
            case NEXT -> {
                return next(stream);
            }
            case CREATE -> uploads.put(stream, create(path(call)));
            case UNPACK -> uploads.put(stream, unpack(path(call)));
            case DATA -> Files.write(find(uploads, stream).temporary(), call.content(), StandardOpenOption.APPEND);
            case COMMIT -> commit(find(uploads, stream));
            case CLOSE -> close(stream);
            default -> throw new ProtocolException(call.operation() + " is not a file operation");
        }
        return NOTHING;
    }

    private Path path(ClientCall call) {
        return path(call.arguments().getFirst());
    }

    private Path path(String name) {
        Path base = served.workingDirectory();
        ClientPaths paths = new ClientPaths(base.getFileSystem().getSeparator().equals("\\"));
        return base.resolve(paths.toClient(name)).normalize();
    }

    private static <T> T find(Map<Integer, T> transfers, int stream) throws ProtocolException {
        T transfer = transfers.get(stream);
        if (transfer == null) {
            throw new ProtocolException("the transfer has ended");
        }
        return transfer;
    }

    /** A missing optional file, such as {@code .env}, needs no permission. */
    private static void requireExisting(Path path) throws NoSuchFileException {
        if (Files.notExists(path)) {
            throw new NoSuchFileException(path.toString());
        }
    }

    private byte[] list(Path directory) throws IOException {
        if (!served.mayList(directory)) {
            return NOTHING;
        }
        try (Stream<Path> files = Files.list(directory)) {
            // A name has at most 255 bytes.
            return files.limit(ClientCall.CHUNK_SIZE / 1024)
                    .map(file -> file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                    .collect(Collectors.joining("\0"))
                    .getBytes(StandardCharsets.UTF_8);
        }
    }

    private InputStream open(Path path) throws IOException {
        requireExisting(path);
        if (Files.isDirectory(path)) {
            throw new IOException("it is a directory");
        }
        served.checkRead(path);
        return Files.newInputStream(path);
    }

    private InputStream pack(List<String> arguments) throws IOException {
        List<TreePacker.Tree> trees = new ArrayList<>();
        int next = 0;
        for (; next + 1 < arguments.size() && !arguments.get(next).isEmpty(); next += 2) {
            Path path = path(arguments.get(next));
            if (!Files.notExists(path)) {
                trees.add(new TreePacker.Tree(
                        "." + arguments.get(next), path.toRealPath(), new DockerIgnoreRules(arguments.get(next + 1))));
            }
        }
        // One answer for a directory covers the files in that directory.
        for (Path path : trees.stream().map(TreePacker.Tree::path).sorted().toList()) {
            served.checkRead(path);
        }
        Set<Path> excluded = new HashSet<>();
        arguments.stream().skip(next + 1L).forEach(name -> excluded.add(ServedPaths.real(path(name))));
        return TarStream.of(new TreePacker(trees, excluded)::write);
    }

    private byte[] next(int stream) throws IOException {
        Download download = find(downloads, stream);
        byte[] chunk = download.in().readNBytes(ClientCall.CHUNK_SIZE);
        download.observer().accept(chunk);
        if (chunk.length < ClientCall.CHUNK_SIZE) {
            download.observer().accept(NOTHING);
            close(stream);
        }
        return chunk;
    }

    private Upload create(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        served.checkCreate(path);
        return new Upload(path, temporaryFile(path.getParent()), false);
    }

    private Upload unpack(Path path) throws IOException {
        served.checkExtract(path);
        Path directory = Files.isDirectory(path) ? path : path.getParent();
        return new Upload(path, temporaryFile(directory), true);
    }

    private static Path temporaryFile(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, ".skep-", ".part");
        // A signal ends the client without closing this object.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                System.err.println("skep: cannot delete " + file + ": " + IoReasons.of(e));
            }
        }));
        return file;
    }

    private static void commit(Upload upload) throws IOException {
        if (upload.isArchive()) {
            try (InputStream archive = new BufferedInputStream(Files.newInputStream(upload.temporary()))) {
                new HostFileCopier(upload.target()).unpack(archive);
            }
            return;
        }
        try (FileChannel file = FileChannel.open(upload.temporary(), StandardOpenOption.WRITE)) {
            file.force(true);
        }
        Files.move(upload.temporary(), upload.target());
    }

    private void close(int stream) throws IOException {
        Download download = downloads.remove(stream);
        if (download != null) {
            download.in().close();
        }
        Upload upload = uploads.remove(stream);
        if (upload != null) {
            Files.deleteIfExists(upload.temporary());
        }
    }

    @Override
    public void close() throws IOException {
        for (int stream : Stream.concat(downloads.keySet().stream(), uploads.keySet().stream())
                .toList()) {
            close(stream);
        }
    }
}
