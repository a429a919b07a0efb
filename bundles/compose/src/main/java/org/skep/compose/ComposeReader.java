package org.skep.compose;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.compose.load.ProjectLoader;
import org.skep.compose.tree.Problems;

/**
 * Reads compose files: of versions 1 to 3, and of the Compose Specification. Every file may use every key, whatever its version
 * says. Nothing is changed anywhere.
 */
public final class ComposeReader {

    private final Sources sources;
    private final Dialect dialect;

    /** A reader for stacks. */
    public ComposeReader(Sources sources) {
        this(sources, Dialect.STACK);
    }

    public ComposeReader(Sources sources, Dialect dialect) {
        this.sources = sources;
        this.dialect = dialect;
    }

    /** Whatever is wrong with the files is among the project's problems. */
    public Project read(ProjectRequest request) {
        return load(request, true);
    }

    /** As {@link #read}, for commands that deploy nothing: a missing file of a secret, for example, is only a warning. */
    public Project inspect(ProjectRequest request) {
        return load(request, false);
    }

    private Project load(ProjectRequest request, boolean deploying) {
        Problems found = new Problems();
        Project project = new ProjectLoader(sources, request, dialect, found).load(deploying);
        return new Project(
                project.name(),
                project.services(),
                project.inactive(),
                project.networks(),
                project.volumes(),
                project.secrets(),
                project.configs(),
                problems(found));
    }

    /**
     * All files as one that means the same.
     *
     * @param filled whether variables are to be filled in
     */
    public Joined join(ProjectRequest request, boolean filled) {
        Problems found = new Problems();
        Map<String, Object> tree = new ProjectLoader(sources, request, dialect, found).join(filled);
        return new Joined(tree, problems(found));
    }

    /**
     * The files of a project as one.
     *
     * @param tree of maps, lists and plain values; null where one was left out
     * @param problems by place, warnings included
     */
    public record Joined(Map<String, Object> tree, List<Problem> problems) {}

    private static List<Problem> problems(Problems found) {
        Map<String, List<Problem>> byFile = found.entries().stream()
                .map(entry -> new Problem(
                        entry.fatal(),
                        entry.at().origin().file(),
                        entry.at().line(),
                        entry.at().column(),
                        entry.message()))
                .collect(Collectors.groupingBy(Problem::file, LinkedHashMap::new, Collectors.toList()));
        return byFile.values().stream()
                .flatMap(ofFile -> ofFile.stream().sorted(Problem.BY_PLACE))
                .toList();
    }
}
