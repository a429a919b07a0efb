package org.skep.client.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.shell.line.BatchReader;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;
import org.skep.shell.line.VariableFile;
import org.skep.shell.line.Variables;

/**
 * The commands that the user has given to this client: the command line, and the batches that it runs. The client
 * parses these commands itself, because a daemon could report other commands.
 */
public final class NamedCommands {

    private static final int MAX_BATCH_SIZE = 16 << 20;

    private final List<String> words;
    private final Path workingDirectory;
    private final Map<String, String> environment;
    private final ByteArrayOutputStream input = new ByteArrayOutputStream();
    private int parsedInput = -1;

    /** @param words empty for the prompt, whose lines are edited in the daemon */
    public NamedCommands(List<String> words, Path workingDirectory, Map<String, String> environment) {
        this.words = words;
        this.workingDirectory = workingDirectory;
        this.environment = environment;
    }

    boolean isPrompt() {
        return words.isEmpty();
    }

    Map<String, String> environment() {
        return environment;
    }

    /** Records standard input, which may be a batch. */
    public synchronized void onInput(byte[] bytes) {
        if (input.size() < MAX_BATCH_SIZE && ShellLine.of(words).contains("source")) {
            input.writeBytes(bytes);
        }
    }

    /** Returns the words of all commands, or nothing if no input has arrived since the last call. */
    synchronized List<List<String>> takeIfChanged() {
        List<List<String>> commands = new ArrayList<>();
        if (parsedInput != input.size()) {
            parsedInput = input.size();
            parse(ShellLine.of(words), Variables.NONE, commands, new HashSet<>());
        }
        return commands;
    }

    /** Skips what is invalid, because the daemon reports that. */
    private void parse(String text, Variables variables, List<List<String>> commands, Set<List<String>> sourced) {
        try {
            for (Pipeline pipeline : ShellLine.parse(text, variables).pipelines()) {
                for (List<ShellWord> stage : pipeline.stages()) {
                    List<String> command = Pipeline.command(stage).stream()
                            .map(ShellWord::text)
                            .toList();
                    commands.add(command);
                    if (command.indexOf("source") == 0 && sourced.add(command)) {
                        parseBatch(command, commands, sourced);
                    }
                }
            }
        } catch (SkepException | IOException | InvalidPathException e) {
            // The commands before the error still count.
        }
    }

    private void parseBatch(List<String> source, List<List<String>> commands, Set<List<String>> sourced)
            throws IOException {
        Function<String, Optional<String>> lookup = name -> Optional.ofNullable(environment.get(name));
        List<String> assignments = new ArrayList<>();
        for (String file : Flags.values(source, "--var-file")) {
            assignments.addAll(VariableFile.parse(file, read(file), lookup));
        }
        assignments.addAll(Flags.values(source, "--var"));
        Variables variables = assignments.isEmpty() ? Variables.NONE : Variables.parse(assignments, lookup);
        for (String file : Flags.operands(source.subList(1, source.size()), "--var", "--var-file")) {
            BatchReader reader = new BatchReader(new ByteArrayInputStream(read(file)));
            for (Optional<BatchReader.Command> next = reader.next(); next.isPresent(); next = reader.next()) {
                parse(next.get().text(), variables, commands, sourced);
            }
        }
    }

    /** Reads no pipe, whose content the daemon would then miss. */
    private byte[] read(String name) throws IOException {
        if (name.equals("-")) {
            return input.toByteArray();
        }
        Path file = workingDirectory.resolve(name);
        return Files.isRegularFile(file) && Files.size(file) <= MAX_BATCH_SIZE ? Files.readAllBytes(file) : new byte[0];
    }
}
