package org.skep.itests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Steps with the results that a release has produced. In a file, a step is a line and the following lines that start
 * with {@code "| "}. Each result is a line that starts with {@code "> "}.
 */
record Contract(List<Step> steps) {

    static final Path DIRECTORY = Distribution.sources().resolve("itests/src/test/contracts");

    /** @param results the status, and each field of the output with its value or its type */
    record Step(String input, List<String> results) {
        String name() {
            return input.lines().findFirst().orElseThrow();
        }
    }

    static Contract read(String name) throws IOException {
        List<Step> steps = new ArrayList<>();
        for (String line : Files.readAllLines(DIRECTORY.resolve(name + ".txt"))) {
            if (line.startsWith("> ")) {
                steps.getLast().results().add(line.substring(2));
            } else if (line.startsWith("| ")) {
                Step first = steps.removeLast();
                steps.add(new Step(first.input() + "\n" + line.substring(2), first.results()));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                steps.add(new Step(line, new ArrayList<>()));
            }
        }
        return new Contract(steps);
    }

    void write(String name) throws IOException {
        StringBuilder text =
                new StringBuilder("# Recorded by ContractRecorder from release " + name + ". Do not edit.\n");
        for (Step step : steps) {
            text.append(step.input().replace("\n", "\n| ")).append('\n');
            step.results().forEach(result -> text.append("> ").append(result).append('\n'));
        }
        Files.writeString(DIRECTORY.resolve(name + ".txt"), text);
    }

    String inputs() {
        return steps.stream().map(Step::input).collect(Collectors.joining("\n"));
    }
}
