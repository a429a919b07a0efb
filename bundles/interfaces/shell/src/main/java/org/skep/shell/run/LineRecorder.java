package org.skep.shell.run;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.text.Secrecy;
import org.skep.shell.builtin.EchoBuiltin;
import org.skep.shell.builtin.WatchBuiltin;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.ShellWord;
import picocli.CommandLine.ParseResult;

/** Builds the text that the audit log and the history keep of a line, without running the line. */
record LineRecorder(CommandIndex index) {

    /** The code of an error follows the commands as a comment. */
    String describe(String text) {
        try {
            return join(ShellLine.parse(text), pipeline -> join(pipeline, this::parse));
        } catch (UsageException e) {
            return commandWords(text) + " # " + e.code();
        } catch (SkepException e) {
            return commandWords(text) + " # " + e.code();
        } catch (RuntimeException | LinkageError e) {
            return commandWords(text) + " # INTERNAL";
        }
    }

    String describe(Pipeline pipeline) {
        try {
            return join(pipeline, this::parse);
        } catch (RuntimeException | LinkageError e) {
            return join(pipeline, this::commandWords);
        }
    }

    String commandWords(String text) {
        ShellLine line = ShellLine.parseLenient(text.substring(0, Math.min(text.length(), ShellLine.MAX_LENGTH)));
        return join(line, pipeline -> join(pipeline, this::commandWords));
    }

    private String commandWords(List<ShellWord> stage) {
        List<String> words =
                Pipeline.command(stage).stream().map(ShellWord::text).toList();
        int known = 0;
        while (known < words.size() && index.startsName(words.subList(0, known + 1))) {
            known++;
        }
        return (String.join(" ", words.subList(0, known)) + (known < words.size() ? " " + Secrecy.STARS : "")).strip();
    }

    private String parse(List<ShellWord> stage) {
        List<String> words = EchoBuiltin.markText(SwarmctlCommand.translate(stage, /* atPrompt= */ false));
        Optional<CommandIndex.Match> match = index.match(words);
        if (match.isEmpty()) {
            String group = commandWords(stage.stream()
                    .filter(word -> !word.text().matches("--help|-h"))
                    .toList());
            if (group.endsWith(Secrecy.STARS)) {
                throw new UsageException("COMMAND_UNKNOWN", "unknown command");
            }
            return group;
        }
        return match.get().entry().withModel(model -> {
            ParseResult parsed = ArgumentParser.parseOnly(model, match.get().arguments(words));
            String text = new RecordedCommand(model, parsed).text();
            return model.command() instanceof WatchBuiltin watch && !parsed.isUsageHelpRequested()
                    ? text.substring(0, text.indexOf(" " + Secrecy.STARS) + 1) + watched(watch.line())
                    : text;
        });
    }

    private String watched(String line) {
        String text = new LineRecorder(index.without("watch")).describe(line);
        return text.contains(Secrecy.STARS) ? Secrecy.STARS : ShellLine.quote(text);
    }

    private static String join(ShellLine line, Function<Pipeline, String> describe) {
        StringBuilder text = new StringBuilder();
        for (Pipeline pipeline : line.pipelines()) {
            String operator = switch (pipeline.condition()) {
                case ALWAYS -> "; ";
                case NEXT_LINE -> "\n";
                case AFTER_SUCCESS -> " && ";
                case AFTER_FAILURE -> " || ";
            };
            text.append(text.isEmpty() ? "" : operator).append(describe.apply(pipeline));
        }
        return text.toString();
    }

    private static String join(Pipeline pipeline, Function<List<ShellWord>, String> describe) {
        return pipeline.stages().stream().map(describe).collect(Collectors.joining(" | "));
    }
}
