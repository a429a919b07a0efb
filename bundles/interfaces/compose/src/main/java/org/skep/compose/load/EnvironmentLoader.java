package org.skep.compose.load;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.compose.schema.ReferencedFiles;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.variable.EnvFileParser;

/**
 * Builds the environment for interpolation from env files and the user's variables. The user's variables take
 * precedence.
 */
record EnvironmentLoader(ReferencedFiles referencedFiles) {

    private static final String DEFAULT_ENV_FILE = ".env";
    private static final int MAX_ENV_FILE_SIZE = 1 << 20;

    /**
     * Reads the env files, and adds the user's variables.
     *
     * @param files resolved paths, where later files override earlier files. If the list is empty, the {@code .env}
     *     file in the project directory is read if that file exists.
     * @param where supplies the project directory (the directory of this value's origin), and the position at which
     *     errors are reported
     */
    Environment load(Environment userEnvironment, List<String> files, ValuePath where) {
        Map<String, String> variables = new HashMap<>();
        List<String> paths = !files.isEmpty()
                ? files
                : where.resolve(DEFAULT_ENV_FILE).filter(referencedFiles.sources()::exists).stream()
                        .toList();
        for (String file : paths) {
            SourceOrigin origin = new SourceOrigin(
                    files.isEmpty() ? DEFAULT_ENV_FILE : file, where.origin().directory(), userEnvironment);
            referencedFiles
                    .readResolved(file, MAX_ENV_FILE_SIZE, where)
                    .ifPresent(content -> variables.putAll(
                            EnvFileParser.read(origin, content, /* raw= */ false, variables, where.problems())));
        }
        return userEnvironment.withDefaults(Environment.of(variables));
    }
}
