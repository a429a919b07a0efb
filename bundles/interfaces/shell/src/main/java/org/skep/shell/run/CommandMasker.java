package org.skep.shell.run;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.RunsProgram;
import org.skep.api.text.Secrecy;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.command.CommandModel;
import org.skep.shell.line.HereDocument;
import org.skep.shell.line.InlineInput;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;

/**
 * Masks secrets in a command line: the options and parameters that a command declares as secret, join tokens, unlock
 * keys, and variables whose names suggest a secret. The names of secret objects are not masked.
 */
final class CommandMasker {

    /** Commands whose argument is another command line. */
    private static final Set<String> WRAPPER_COMMANDS = Set.of("watch", "complete");

    private final Function<List<String>, Optional<CommandIndex.Match>> commands;
    private final Function<CommandIndex.Match, Optional<DeclaredSecrets>> declaredSecretsLookup;

    /** @param declaredSecretsLookup returns the secrets that a command declares; empty if the command is unavailable */
    CommandMasker(
            Function<List<String>, Optional<CommandIndex.Match>> commands,
            Function<CommandIndex.Match, Optional<DeclaredSecrets>> declaredSecretsLookup) {
        this.commands = commands;
        this.declaredSecretsLookup = declaredSecretsLookup;
    }

    String mask(String line) {
        // A line that is too long to run is truncated.
        String text = InlineInput.mask(line.substring(0, Math.min(line.length(), HereDocument.MAX_LENGTH)));
        return mask(ShellLine.parseLenient(text.substring(0, Math.min(text.length(), ShellLine.MAX_LENGTH))));
    }

    private String mask(ShellLine line) {
        NavigableMap<Integer, Replacement> replacements = new TreeMap<>();
        for (Pipeline pipeline : line.pipelines()) {
            for (List<ShellWord> stage : pipeline.stages()) {
                maskCommand(stage, replacement -> replacements.put(replacement.start(), replacement));
                maskQuotedValues(stage, replacement -> replacements.putIfAbsent(replacement.start(), replacement));
            }
        }
        StringBuilder text = new StringBuilder();
        int copied = 0;
        for (Replacement replacement : replacements.values()) {
            text.append(Secrecy.mask(line.text().substring(copied, replacement.start())))
                    .append(replacement.text());
            copied = replacement.end();
        }
        return text.append(Secrecy.mask(line.text().substring(copied))).toString();
    }

    private void maskCommand(List<ShellWord> words, Consumer<Replacement> replacements) {
        List<String> texts = words.stream().map(ShellWord::text).toList();
        Optional<CommandIndex.Match> match = commands.apply(texts);
        if (match.isEmpty()) {
            return;
        }
        int start = match.get().wordCount();
        if (WRAPPER_COMMANDS.contains(match.get().entry().name())) {
            maskWrappedCommand(words.subList(start, words.size()), replacements);
            return;
        }
        List<ShellWord> arguments = words.subList(start, words.size());
        declaredSecretsLookup
                .apply(match.get())
                .ifPresentOrElse(
                        declared -> maskDeclaredSecrets(arguments, declared, replacements),
                        () -> arguments.forEach(
                                word -> replacements.accept(new Replacement(word.start(), word.end(), Secrecy.STARS))));
    }

    /**
     * Masks the command that {@code watch} or {@code complete} takes as its argument. That command either follows the
     * wrapper's options as separate words, or is quoted as one word.
     */
    private void maskWrappedCommand(List<ShellWord> words, Consumer<Replacement> replacements) {
        List<String> texts = words.stream().map(ShellWord::text).toList();
        for (int i = 0; i < words.size(); i++) {
            if (commands.apply(texts.subList(i, texts.size())).isPresent()) {
                maskCommand(words.subList(i, words.size()), replacements);
                return;
            }
            String word = texts.get(i);
            if (word.indexOf(' ') >= 0 && !mask(word).equals(word)) {
                replacements.accept(
                        new Replacement(words.get(i).start(), words.get(i).end(), ShellLine.quote(mask(word))));
                return;
            }
        }
    }

    /**
     * Masks secret values inside single words. A quoted value can contain spaces, so the mask extends to the end of the
     * word.
     */
    private static void maskQuotedValues(List<ShellWord> words, Consumer<Replacement> replacements) {
        for (ShellWord word : words) {
            Secrecy.maskRest(word.text())
                    .ifPresent(text ->
                            replacements.accept(new Replacement(word.start(), word.end(), ShellLine.quote(text))));
        }
    }

    private static void maskDeclaredSecrets(
            List<ShellWord> words, DeclaredSecrets declared, Consumer<Replacement> replacements) {
        // Whether the words still belong to the command, and not to a program that it runs.
        boolean isOwnArgument = true;
        int valueIndex = -1;
        for (int i = 0; i < words.size(); i++) {
            ShellWord word = words.get(i);
            String text = word.text();
            isOwnArgument &= !declared.optionsFirst() || text.startsWith("-") || i == valueIndex;
            if (!isOwnArgument && declared.runsProgram()) {
                maskProgramArguments(words.subList(i + 1, words.size()), replacements);
                return;
            }
            int equals = text.indexOf('=');
            String name = equals > 0 ? text.substring(0, equals) : text;
            valueIndex = equals < 0 && declared.valueOptions().contains(name) ? i + 1 : valueIndex;
            // The value of a reference option is a secret's name. Replacing the word with itself exempts the name from
            // masking.
            if (isOwnArgument && equals > 0 && declared.references().contains(name)) {
                replacements.accept(new Replacement(word.start(), word.end(), ShellLine.quote(text)));
            } else if (declared.options().contains(name)) {
                if (equals > 0) {
                    replacements.accept(new Replacement(word.start(), word.end(), name + "=" + Secrecy.STARS));
                } else if (++i < words.size()) {
                    replacements.accept(
                            new Replacement(words.get(i).start(), words.get(i).end(), Secrecy.STARS));
                }
            } else if (declared.hasAttachedSecret(text)) {
                replacements.accept(new Replacement(word.start(), word.end(), text.substring(0, 2) + Secrecy.STARS));
            } else if (declared.parameters() && !text.startsWith("-")) {
                replacements.accept(new Replacement(word.start(), word.end(), Secrecy.STARS));
            }
        }
    }

    /** @param command a program and its arguments */
    private static void maskProgramArguments(List<ShellWord> command, Consumer<Replacement> replacements) {
        int programIndex = !command.isEmpty() && command.get(0).text().equals("--") ? 1 : 0;
        for (int i = programIndex; i < command.size(); i++) {
            ShellWord word = command.get(i);
            String masked = i == programIndex ? Secrecy.withoutArguments(word.text()) : Secrecy.STARS;
            if (!masked.equals(word.text())) {
                replacements.accept(new Replacement(word.start(), word.end(), masked));
            }
        }
    }

    /**
     * The arguments that a command declares as secret.
     *
     * @param options the names of the secret options
     * @param parameters whether positional parameters may be secret
     * @param references options whose value is the name of a secret object
     * @param valueOptions options that take the next word as their value
     * @param optionsFirst whether the words after the first positional parameter belong to another program
     * @param runsProgram see {@link RunsProgram}
     */
    record DeclaredSecrets(
            Set<String> options,
            boolean parameters,
            Set<String> references,
            Set<String> valueOptions,
            boolean optionsFirst,
            boolean runsProgram) {

        private static final String SECRET_REFERENCE_PREFIX = "--secret";

        /** Whether the word is a secret short option with an attached value, such as {@code -pVALUE}. */
        boolean hasAttachedSecret(String word) {
            return word.length() > 2 && options.contains(word.substring(0, 2));
        }

        static DeclaredSecrets of(CommandModel model) {
            Set<String> names = new HashSet<>();
            model.secretOptions().forEach(names::add);
            Set<String> valueOptions = model.spec().options().stream()
                    .filter(option -> option.arity().min() > 0)
                    .flatMap(option -> Arrays.stream(option.names()))
                    .collect(Collectors.toSet());
            Set<String> references = valueOptions.stream()
                    .filter(name -> name.startsWith(SECRET_REFERENCE_PREFIX) && !names.contains(name))
                    .collect(Collectors.toSet());
            return new DeclaredSecrets(
                    names,
                    model.hasSecretParameters(),
                    references,
                    valueOptions,
                    model.command().getClass().isAnnotationPresent(OptionsFirst.class),
                    model.command().getClass().isAnnotationPresent(RunsProgram.class));
        }
    }

    private record Replacement(int start, int end, String text) {}
}
