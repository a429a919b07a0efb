package org.skep.compose.reader;

import java.util.Map;
import org.skep.api.SkepException;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.variable.EnvFileParser;

/** Reads an env file with credentials by the rules of Compose. Warnings are errors, because no user sees the result. */
public final class CredentialFile {
    private CredentialFile() {}

    /** @param source names the file in error messages, which never contain a value */
    public static Map<String, String> read(byte[] content, String source) {
        ProblemCollector problems = new ProblemCollector();
        Map<String, String> variables = EnvFileParser.readCredentials(
                new SourceOrigin(source, "", Environment.of(Map.of())), content, problems);
        if (!problems.entries().isEmpty()) {
            ProblemCollector.Entry first = problems.entries().get(0);
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "line " + first.position().line() + " of " + source + " is not NAME=VALUE",
                    first.message());
        }
        return variables;
    }
}
