package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.compose.reader.ComposeReader;
import org.skep.protocol.ContainerSpec;

/** In-memory project files in {@code /shop}, with methods to read the project. */
final class InMemoryProject implements Sources {

    private final Map<String, byte[]> files = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();

    /** The path of every read, including repeated reads. */
    final List<String> read = new ArrayList<>();

    static InMemoryProject compose(String text) {
        return new InMemoryProject().with("compose.yaml", text);
    }

    InMemoryProject with(String file, String text) {
        return with(file, text.getBytes(StandardCharsets.UTF_8));
    }

    InMemoryProject with(String file, byte[] content) {
        files.put("/shop/" + file, content);
        return this;
    }

    InMemoryProject variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        read.add(path);
        byte[] content = files.get(path);
        if (content == null) {
            throw new NoSuchFileException(path);
        }
        return Arrays.copyOf(content, Math.min(maxBytes, content.length));
    }

    @Override
    public boolean exists(String path) {
        return files.containsKey(path);
    }

    ProjectRequest request(String... names) {
        return ProjectRequest.of("/shop", List.of(names), environment);
    }

    Project read(ProjectRequest request) {
        return new ComposeReader(this).read(request);
    }

    /** Reads the project, which must be valid. */
    Project project(String... names) {
        Project project = read(request(names));
        assertThat(project.problems()).filteredOn(Problem::fatal).isEmpty();
        return project;
    }

    Service service(String name) {
        return project().services().get(name);
    }

    ContainerSpec container(String name) {
        return service(name).spec().getTask().getContainer();
    }

    /** Returns the errors and warnings as users see them. */
    List<String> problems(String... names) {
        return read(request(names)).problems().stream().map(Problem::toString).toList();
    }
}
