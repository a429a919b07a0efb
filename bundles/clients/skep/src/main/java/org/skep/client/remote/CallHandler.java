package org.skep.client.remote;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.OptionalInt;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.client.files.FileServer;
import org.skep.client.files.ServedPaths;
import org.skep.shell.remote.ClientCall;
import org.skep.shell.remote.ClientCall.Reply;

/** Answers the daemon's requests for the user's files, variables and a local port. */
final class CallHandler implements AutoCloseable {

    private final NodeConnection connection;
    private final FileServer files;
    private final ClientVariables variables;
    private OptionalInt forwardedPort = OptionalInt.empty();

    CallHandler(NodeConnection connection, ServedPaths paths, ClientVariables variables) {
        this.connection = connection;
        this.variables = variables;
        files = new FileServer(paths, variables::scanner);
    }

    boolean isForwarding() {
        return forwardedPort.isPresent();
    }

    Reply handle(ClientCall call) {
        try {
            return switch (call.operation()) {
                case VARIABLE ->
                    Reply.of(Reply.OK, variables.value(call.arguments().getFirst()));
                case FORWARD -> Reply.of(Reply.OK, Integer.toString(forward(call.arguments())));
                default -> new Reply(Reply.OK, files.handle(call));
            };
        } catch (NoSuchFileException e) {
            return Reply.of(Reply.NOT_FOUND, "");
        } catch (FileAlreadyExistsException e) {
            return Reply.of(Reply.EXISTS, "");
        } catch (IOException | InvalidPathException | SkepException e) {
            return Reply.of(Reply.FAILED, IoReasons.of(e));
        }
    }

    private int forward(List<String> address) throws IOException {
        if (forwardedPort.isEmpty()) {
            forwardedPort = OptionalInt.of(connection.forward(address.getFirst(), Integer.parseInt(address.getLast())));
        }
        return forwardedPort.getAsInt();
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
