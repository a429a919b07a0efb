package org.skep.command.support;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Validatable;
import org.skep.template.Template;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Mixin for the {@code --format} flag of inspect commands. */
public final class FormatOption implements Validatable {

    @Recorded
    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description = "Output format: 'json', 'yaml' or a Go template")
    private String format = "";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public boolean isSet() {
        return !format.isEmpty();
    }

    /** Throws if both {@code --pretty} and {@code --format} are set. */
    public void checkPretty(boolean pretty) {
        if (pretty && isSet()) {
            throw new ParameterException(command.commandLine(), "--format cannot be combined with --pretty");
        }
    }

    /** Prints a single object. As in Docker, its JSON is not wrapped in an array. */
    public Outcome print(Map<String, Object> tree) {
        return Outcome.objects(List.of(tree), format.equals("json") ? "{{json .}}" : format);
    }

    /** Prints the objects that are found, then an error for each failed lookup. */
    public Outcome print(List<String> references, Function<String, Map<String, Object>> lookup) {
        LookupResult<Map<String, Object>> found = LookupResult.of(references, lookup);
        return found.outcome(Outcome.objects(found.objects(), format));
    }

    @Override
    public void validate() {
        Template.parse(Template.unescape(format));
    }
}
