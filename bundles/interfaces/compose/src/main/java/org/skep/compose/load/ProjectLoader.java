package org.skep.compose.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.util.RequestMemory;
import org.skep.compose.Dialect;
import org.skep.compose.Project;
import org.skep.compose.ProjectRequest;
import org.skep.compose.Sources;
import org.skep.compose.mapping.ProjectDraft;
import org.skep.compose.schema.ReferencedFiles;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.variable.NodeInterpolator;

/**
 * Loads the project that a request selects: finds the Compose files, builds the environment and determines the project
 * name.
 */
public final class ProjectLoader {

    private static final String NAME_VARIABLE = "COMPOSE_PROJECT_NAME";
    private static final String PROFILES_VARIABLE = "COMPOSE_PROFILES";
    private static final String ENV_FILES_VARIABLE = "COMPOSE_ENV_FILES";
    private static final Pattern NAME_PATTERN = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]*");

    private final Sources sources;
    private final ProjectRequest request;
    private final Dialect dialect;
    private final ProblemCollector problems;

    public ProjectLoader(Sources sources, ProjectRequest request, Dialect dialect, ProblemCollector problems) {
        this.sources = new CachingSources(sources);
        this.request = request;
        this.dialect = dialect;
        this.problems = problems;
    }

    /** Loads the project. Problems are added to the collector that was passed to the constructor. */
    public Project load(boolean deploying) {
        return read(deploying, /* needsName= */ true, (draft, mergedDocument) -> draft.read(mergedDocument, problems));
    }

    /**
     * Merges the files into one document.
     *
     * @param interpolate whether to interpolate variables
     */
    public Map<String, Object> merge(boolean interpolate) {
        return read(
                /* deploying= */ false,
                /* needsName= */ false,
                (draft, mergedDocument) -> {
                    Project loaded = draft.read(mergedDocument, problems);
                    YamlNode rebased =
                            new PathRebaser(mergedDocument.position().origin().directory()).rebase(mergedDocument);
                    return new PortableTreeConverter(loaded, interpolate)
                            .convert(new PlainTreeConverter(interpolate).convert(rebased));
                });
    }

    private <T> T read(boolean deploying, boolean needsName, BiFunction<ProjectDraft, YamlNode, T> resultBuilder) {
        ReferencedFiles referencedFiles = new ReferencedFiles(sources);
        Environment userEnvironment = request.environment()::apply;
        EnvironmentLoader environmentLoader = new EnvironmentLoader(referencedFiles);
        List<String> envFiles = (request.envFiles().isEmpty()
                        ? splitList(userEnvironment.get(ENV_FILES_VARIABLE))
                        : request.envFiles())
                .stream().map(this::resolveUserPath).toList();
        // Load the environment before searching for Compose files, because the .env file in the directory where the
        // search starts may set COMPOSE_FILE.
        Environment initialEnvironment = request.files().isEmpty()
                ? environmentLoader.load(userEnvironment, envFiles, rootPath(request.start(), userEnvironment))
                : userEnvironment;
        Optional<FileSet> found = FileSet.find(request, initialEnvironment, sources);
        FileSet fileSet = found.orElse(new FileSet(List.of(), request.start()));
        ValuePath where = rootPath(fileSet.directory(), initialEnvironment);
        if (found.isEmpty()) {
            where.error("no compose.yaml found in this directory or its parents");
        }
        Environment withoutName = environmentLoader.load(initialEnvironment, envFiles, where);
        String resolvedName = resolveName(fileSet, withoutName);
        // The merged document does not contain the name, and standard input has no directory to take it from.
        boolean unnamed = resolvedName.isEmpty() && !needsName;
        String name = unnamed ? "project" : resolvedName;
        if (!NAME_PATTERN.matcher(name).matches()) {
            where.error(ProblemCollector.quote(name) + " is not a valid project name: use letters, digits, - and _");
        }
        Environment environment = unnamed
                ? withoutName
                : Environment.of(Map.of(NAME_VARIABLE, name)).withDefaults(withoutName);
        Set<String> profiles = request.profiles().isEmpty()
                ? Set.copyOf(splitList(environment.get(PROFILES_VARIABLE)))
                : request.profiles();
        ProjectDraft draft = new ProjectDraft(
                name, referencedFiles, profiles, request.services(), request.serviceOptions(), dialect, deploying);
        YamlNode emptyDocument = new Mapping(where.position(), YamlNode.Tag.NONE, Map.of());
        return resultBuilder.apply(
                draft,
                new FileMerger(sources, request.directory(), problems)
                        .load(fileSet.files(), fileSet.directory(), environment, List.of())
                        .orElse(emptyDocument));
    }

    private ValuePath rootPath(String directory, Environment environment) {
        return ValuePath.root(new SourcePosition(new SourceOrigin(directory, directory, environment), 0, 0), problems);
    }

    private String resolveUserPath(String path) {
        return Path.of(request.directory()).resolve(path).normalize().toString();
    }

    private static List<String> splitList(Optional<String> value) {
        String list = value.orElse("");
        return list.isBlank() ? List.of() : List.of(list.strip().split("\\s*,\\s*"));
    }

    private String resolveName(FileSet fileSet, Environment environment) {
        return request.name()
                .or(() -> environment.get(NAME_VARIABLE).filter(name -> !name.isEmpty()))
                .or(() -> RequestMemory.current().releaseAfter(() -> nameInFiles(fileSet, environment)))
                .orElseGet(() -> nameFromDirectory(fileSet.directory()));
    }

    /**
     * Reads only the {@code name} key, because the project name must be known before the rest of the files is
     * interpolated. Problems are ignored here; the full read reports them.
     */
    private Optional<String> nameInFiles(FileSet fileSet, Environment environment) {
        ProblemCollector ignoredProblems = new ProblemCollector();
        DocumentReader documentReader = new DocumentReader(sources, request.directory(), ignoredProblems);
        return fileSet.files().stream()
                .flatMap(file -> documentReader.readRaw(file, fileSet.directory(), environment).stream())
                .flatMap(document ->
                        Stream.ofNullable(((Mapping) document).fields().get("name")))
                .map(field -> new NodeInterpolator(ignoredProblems).interpolate(field.value()))
                .filter(value -> value instanceof Scalar && value.isPresent())
                .map(value -> ((Scalar) value).text())
                .reduce((earlier, later) -> later);
    }

    private static String nameFromDirectory(String directory) {
        Path last = Path.of(directory).getFileName();
        String name = last == null ? "" : last.toString().toLowerCase(Locale.ROOT);
        return name.replaceAll("[^a-z0-9_-]", "").replaceFirst("^[_-]+", "");
    }
}
