package org.skep.compose.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.compose.Sources;
import org.skep.compose.mapping.ProjectKeys;
import org.skep.compose.schema.ReferencedFiles;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;

/** Merges the Compose files of a project, including the files that they include and extend. */
final class FileMerger {

    private final DocumentReader documentReader;
    private final IncludeResolver includeResolver;
    private final ExtendsResolver extendsResolver;

    FileMerger(Sources sources, String userDirectory, ProblemCollector problems) {
        this.documentReader = new DocumentReader(sources, userDirectory, problems);
        this.includeResolver = new IncludeResolver(this, new EnvironmentLoader(new ReferencedFiles(sources)));
        this.extendsResolver = new ExtendsResolver(this);
    }

    ProblemCollector problems() {
        return documentReader.problems();
    }

    /**
     * @param files resolved paths, where later files override earlier ones
     * @param directory the base of relative paths in the files
     * @param includeChain the chain of files that include these files
     * @return empty if no file can be read
     */
    Optional<YamlNode> load(List<String> files, String directory, Environment environment, List<String> includeChain) {
        Optional<YamlNode> merged = Optional.empty();
        for (String file : files) {
            for (YamlNode document : documentReader.read(file, directory, environment)) {
                List<String> chain = new ArrayList<>(includeChain);
                chain.add(file);
                YamlNode resolved = extendsResolver.extend(includeResolver.resolve(document, chain), merged);
                merged = merged.map(base -> ProjectKeys.FILE_MERGE_RULE.merge(base, resolved))
                        .or(() -> Optional.of(resolved));
            }
        }
        return merged;
    }

    /**
     * Reads a file that {@code extends} refers to. The {@code extends} keys in that file are resolved later, and only
     * for the services that are used.
     */
    List<YamlNode> loadToExtend(String file, ValuePath where) {
        String directory = Optional.ofNullable(Path.of(file).getParent())
                .map(Path::toString)
                .orElse("");
        return documentReader.read(file, directory, where.origin().environment());
    }

    /** Resolves the includes of the documents that {@link #loadToExtend} returned. */
    List<YamlNode> withIncluded(List<YamlNode> fileDocuments, String file) {
        return fileDocuments.stream()
                .map(document -> includeResolver.resolve(document, List.of(file)))
                .toList();
    }
}
