package org.skep.itests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.itests.Contract.Step;

/**
 * Records the contract of the release in the directory {@code skep.release}, from {@code steps.txt} and the release's
 * guides. If the contract exists, keeps only the results that both runs share. See {@code docs/internals/testing.md}.
 */
class ContractRecorder {

    private static final Pattern EXAMPLE = Pattern.compile("(?m)^(?:\\$ )?(?:skep|swarm>) ((?:.*\\\\\n)*.*)");

    /** These values depend on the machine, on the time or on the version. */
    private static final Pattern VOLATILE = Pattern.compile(
            "(?i)(Bytes|CPUs?|Mem\\w*|Size|Percent|Pid|Ago|Since|Version|Index|Seconds|\\.time\\w*|Term|Lag|GitCommit|FeatureLevel"
                    + "|Requests|Warnings(\\[])?|Bytes\\.one) = |second|minute|In progress|\\b[a-z0-9]{25}\\b");

    @Test
    void record() throws Exception {
        Distribution release = new Distribution(Path.of(System.getProperty("skep.release")));
        String version = ProcessRunner.run(List.of(release.skepd(), "--version"))
                .expectSuccess()
                .replaceFirst("(?s).*?(\\d+\\.\\d+\\.\\d+).*", "$1");
        boolean repeated = Files.exists(Contract.DIRECTORY.resolve(version + ".txt"));
        Contract source = Contract.read(repeated ? version : "steps");
        List<Step> recorded = new ArrayList<>();
        try (ContractNode node = new ContractNode(release)) {
            for (Step step : source.steps()) {
                Set<String> results = node.run(step.input());
                Stream<String> shared = repeated
                        ? step.results().stream()
                                .map(old -> results.contains(old) ? old : ContractNode.withType(old))
                                .filter(old -> results.contains(old) || old.startsWith("status"))
                        : results.stream().filter(result -> !result.matches("\\S* is .*"));
                Stream<String> stable =
                        shared.map(result -> isStable(result, source) ? result : ContractNode.withType(result));
                // A release promises nothing about a command or a flag that it lacks.
                if (!results.contains("status 2")) {
                    recorded.add(new Step(step.input(), stable.distinct().toList()));
                }
            }
            if (!repeated) {
                recorded.add(checkExamples(release, node));
            }
        }
        new Contract(recorded).write(version);
    }

    /** Text with digits is usually an ID, an address or a time, unless a step has supplied the text. */
    private static boolean isStable(String result, Contract source) {
        String text = result.contains(" = \"") ? result.replaceFirst(".*? = \"(.*)\"", "$1") : "";
        return !VOLATILE.matcher(result).find()
                && (!text.matches(".*\\d.*")
                        || text.length() > 2 && source.inputs().contains(text));
    }

    /** Most examples require other hosts, images or files, so the contract has only the result of their check. */
    private static Step checkExamples(Distribution release, ContractNode node) throws IOException {
        StringBuilder batch = new StringBuilder("batch --check");
        try (Stream<Path> guides = Files.list(release.home().resolve("share/doc/docs/guides"))) {
            for (Path guide : guides.sorted().toList()) {
                EXAMPLE.matcher(Files.readString(guide))
                        .results()
                        .map(example -> "\n" + example.group(1))
                        .filter(example -> node.run("batch --check" + example).contains("status 0"))
                        .forEach(batch::append);
            }
        }
        return new Step(batch.toString(), List.copyOf(node.run(batch.toString())));
    }
}
