package org.skep.compose.reader;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.compose.Dialect;
import org.skep.compose.Problem;
import org.skep.compose.Project;
import org.skep.compose.ProjectRequest;
import org.skep.compose.Sources;
import org.skep.compose.load.ProjectLoader;
import org.skep.compose.tree.ProblemCollector;

/**
 * Reads Compose files in format versions 1 to 3 and in the Compose Specification format. Every key is accepted
 * regardless of the file's {@code version}. Reading has no side effects.
 */
public final class ComposeReader {

    private final Sources sources;
    private final Dialect dialect;

    /** Creates a reader that follows the rules of {@code docker stack}. */
    public ComposeReader(Sources sources) {
        this(sources, Dialect.STACK);
    }

    public ComposeReader(Sources sources, Dialect dialect) {
        this.sources = sources;
        this.dialect = dialect;
    }

    /** Reads a project for deployment. Errors in the files are returned in {@link Project#problems}, not thrown. */
    public Project read(ProjectRequest request) {
        return load(request, /* deploying= */ true);
    }

    /** As {@link #read}, for commands that deploy nothing: a missing file of a secret, for example, is only a warning. */
    public Project inspect(ProjectRequest request) {
        return load(request, /* deploying= */ false);
    }

    private Project load(ProjectRequest request, boolean deploying) {
        ProblemCollector collected = new ProblemCollector();
        Project project = new ProjectLoader(sources, request, dialect, collected).load(deploying);
        return new Project(
                project.name(),
                project.services(),
                project.inactive(),
                project.networks(),
                project.volumes(),
                project.secrets(),
                project.configs(),
                project.rollbackOnFailure(),
                problems(collected));
    }

    /**
     * Merges all files into one equivalent document, as {@code compose config} prints it.
     *
     * @param interpolate whether to interpolate variables
     */
    public Joined join(ProjectRequest request, boolean interpolate) {
        ProblemCollector collected = new ProblemCollector();
        Map<String, Object> tree = new ProjectLoader(sources, request, dialect, collected).merge(interpolate);
        return new Joined(tree, problems(collected));
    }

    /**
     * The merged document of a project.
     *
     * @param tree the document as maps, lists and scalars, with null for an omitted value
     * @param problems errors and warnings, sorted by position
     */
    public record Joined(Map<String, Object> tree, List<Problem> problems) {}

    private static List<Problem> problems(ProblemCollector collected) {
        Map<String, List<Problem>> byFile = collected.entries().stream()
                .map(entry -> new Problem(
                        entry.fatal(),
                        entry.position().origin().file(),
                        entry.position().line(),
                        entry.position().column(),
                        entry.message()))
                .collect(Collectors.groupingBy(Problem::file, LinkedHashMap::new, Collectors.toList()));
        return byFile.values().stream()
                .flatMap(fileProblems -> fileProblems.stream().sorted(Problem.BY_POSITION))
                .toList();
    }
}
