package org.skep.shell.session;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.file.FileContent;
import org.skep.shell.remote.RemoteClient;

/** A session's access to the files of a remote client. Every role has this access. */
record RemoteFiles(RemoteClient client) implements SessionFiles {

    @Override
    public InputStream open(String file) {
        try {
            return client.open(file);
        } catch (IOException e) {
            throw SessionFiles.unreadable(client.describe(file), e);
        }
    }

    @Override
    public Optional<Path> write(String file, FileContent content) {
        try {
            client.create(file, content);
            return Optional.empty();
        } catch (FileAlreadyExistsException e) {
            throw SessionFiles.exists(client.describe(file));
        } catch (IOException e) {
            throw SessionFiles.unwritable(client.describe(file), e);
        }
    }

    @Override
    public List<String> startingWith(String prefix) {
        String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        try {
            return client.list(directory).stream()
                    .map(name -> directory + name)
                    .filter(name -> name.startsWith(prefix))
                    .limit(MAX_CANDIDATES)
                    .toList();
        } catch (IOException | SkepException e) {
            return List.of();
        }
    }
}
