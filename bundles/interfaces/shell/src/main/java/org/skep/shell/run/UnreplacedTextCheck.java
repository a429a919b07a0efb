package org.skep.shell.run;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.command.StandardInput;
import org.skep.api.command.StandardInput.Kind;
import org.skep.api.text.Secrecy;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.command.CommandModel;
import org.skep.shell.line.HereDocument;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.Placeholder;
import org.skep.shell.line.ShellWord;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reports the variables and command substitutions that would reach a command as text. Use one instance for each
 * pipeline.
 */
final class UnreplacedTextCheck {

    private static final String HINT =
            "in a batch, write ${NAME} and add --var NAME; to keep the text, use single quotes or <<'EOF'";

    private static final Pattern URL_PASSWORD = Pattern.compile("://[^/:@]*+:[^/@$`]*+[$`][^/@]*+@");

    private final Set<String> warnings = new LinkedHashSet<>();

    /** The reference in the input of the next command. */
    private Optional<Placeholder> inInput;

    /** Whether the input of the next command is blank because of an empty variable. */
    private boolean emptyInput;

    UnreplacedTextCheck(Pipeline pipeline) {
        inInput = pipeline.document().flatMap(HereDocument.Body::unreplaced);
        emptyInput = pipeline.document()
                .filter(body -> !body.values().isEmpty() && body.text().matches("\n*"))
                .isPresent();
    }

    /** @throws UsageException if an evident placeholder or an empty variable would become a secret */
    void check(ParsedArguments command) {
        CommandModel model = command.model();
        String name = "'" + model.spec().name() + "'";
        if (emptyInput && inputKind(model) == Kind.SECRET) {
            throw new UsageException(
                    "VARIABLE_EMPTY", "the input of " + name + " is an empty variable (set its value)");
        }
        inInput.ifPresent(found -> report(found, inputKind(model), "the input of " + name));
        inInput = Optional.empty();
        emptyInput = model.command() instanceof EchoBuiltin echo
                && echo.text().matches("\n*")
                && command.words().stream().anyMatch(word -> !word.values().isEmpty());
        for (ShellWord word : command.ownWords()) {
            if (!(model.command() instanceof EchoBuiltin)) {
                word.unreplaced().ifPresent(found -> report(found, kind(word, command), "an argument of " + name));
            } else if (inInput.filter(Placeholder::evident).isEmpty()
                    && word.unreplaced().isPresent()) {
                inInput = word.unreplaced();
            }
        }
    }

    /** Call this after the last command. */
    Set<String> warnings() {
        inInput.ifPresent(reference -> report(reference, Kind.TEXT, "an argument of 'echo'"));
        return warnings;
    }

    private void report(Placeholder found, Kind kind, String location) {
        String message = found.description() + " is not replaced in " + location;
        if (kind == Kind.SECRET && found.evident()) {
            throw new UsageException("VARIABLE_NOT_REPLACED", message + ", and would become a secret (" + HINT + ")");
        }
        if (kind == Kind.SECRET || kind == Kind.TEXT) {
            warnings.add(message + " (" + HINT + ")");
        }
    }

    private static Kind kind(ShellWord word, ParsedArguments command) {
        if (command.receivers(word).anyMatch(CommandModel::isSecret)) {
            return Kind.SECRET;
        }
        if (command.receivers(word).anyMatch(UnreplacedTextCheck::hasOwnVariables)) {
            return Kind.SCRIPT;
        }
        return Secrecy.maskRest(word.text()).isPresent()
                        || URL_PASSWORD.matcher(word.text()).find()
                ? Kind.SECRET
                : Kind.TEXT;
    }

    private static boolean hasOwnVariables(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && (option.paramLabel().equals("COMMAND")
                        || List.of("--health-cmd", "--format").contains(option.longestName()));
    }

    static Kind inputKind(CommandModel model) {
        return declaredKinds(model.spec())
                .findFirst()
                .orElse(model.spec().args().stream().anyMatch(CommandModel::isSecret) ? Kind.SECRET : Kind.TEXT);
    }

    private static Stream<Kind> declaredKinds(CommandSpec command) {
        return Stream.concat(
                Optional.ofNullable(command.userObject())
                        .map(object -> object.getClass().getAnnotation(StandardInput.class))
                        .map(StandardInput::value)
                        .stream(),
                command.mixins().values().stream().flatMap(UnreplacedTextCheck::declaredKinds));
    }
}
