package org.skep.compose.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.compose.ProjectRequest;
import org.skep.compose.Sources;
import org.skep.compose.tree.Environment;

/**
 * The Compose files of a project.
 *
 * @param files the resolved paths
 * @param directory the project directory; defaults to the directory of the first file
 */
record FileSet(List<String> files, String directory) {

    private static final List<String> DEFAULT_NAMES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");
    private static final List<String> OVERRIDE_NAMES = List.of(
            "compose.override.yaml",
            "compose.override.yml",
            "docker-compose.override.yml",
            "docker-compose.override.yaml");
    private static final String COMPOSE_FILE_VARIABLE = "COMPOSE_FILE";
    private static final String SEPARATOR_VARIABLE = "COMPOSE_PATH_SEPARATOR";

    /**
     * Returns empty if no files are specified and no file has a default name.
     *
     * @param environment the variables, which may include {@code COMPOSE_FILE}
     */
    static Optional<FileSet> find(ProjectRequest request, Environment environment, Sources sources) {
        List<String> names = request.files().isEmpty() ? fromVariable(environment) : request.files();
        Optional<FileSet> found = names.isEmpty()
                ? findDefaultFiles(request.start(), sources)
                : Optional.of(of(names, request.directory()));
        return found.map(fileSet ->
                request.projectDirectory().isEmpty() ? fileSet : new FileSet(fileSet.files(), request.start()));
    }

    private static List<String> fromVariable(Environment environment) {
        String files = environment.get(COMPOSE_FILE_VARIABLE).orElse("");
        String separator = environment.get(SEPARATOR_VARIABLE).orElse(":");
        return files.isEmpty() ? List.of() : List.of(files.split(Pattern.quote(separator)));
    }

    private static FileSet of(List<String> names, String directory) {
        Path workingDirectory = Path.of(directory);
        List<String> files = names.stream()
                .map(file -> file.equals(DocumentReader.STDIN)
                        ? file
                        : workingDirectory.resolve(file).normalize().toString())
                .toList();
        Path parent = files.get(0).equals(DocumentReader.STDIN)
                ? workingDirectory
                : Path.of(files.get(0)).getParent();
        return new FileSet(files, parent == null ? "" : parent.toString());
    }

    private static Optional<FileSet> findDefaultFiles(String directory, Sources sources) {
        for (Path candidate = Path.of(directory); candidate != null; candidate = candidate.getParent()) {
            List<String> files = new ArrayList<>();
            findFirst(DEFAULT_NAMES, candidate, sources).ifPresent(files::add);
            if (!files.isEmpty()) {
                findFirst(OVERRIDE_NAMES, candidate, sources).ifPresent(files::add);
                return Optional.of(new FileSet(files, candidate.toString()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> findFirst(List<String> names, Path directory, Sources sources) {
        return names.stream()
                .map(name -> directory.resolve(name).toString())
                .filter(sources::exists)
                .findFirst();
    }
}
