package org.skep.itests.differential;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.peer.OrchestratorDriver;

/**
 * Runs commands on an orchestrator and records their output. Commands are Docker CLI commands without the leading
 * {@code docker}.
 */
final class ScriptRunner {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern ARGUMENT = Pattern.compile("'([^']*)'|(\\S+)");

    private final OrchestratorDriver orchestrator;
    private final VirtualHost host;
    private final Transcript transcript = new Transcript();

    /** @param host a manager */
    ScriptRunner(OrchestratorDriver orchestrator, VirtualHost host) {
        this.orchestrator = orchestrator;
        this.host = host;
    }

    Transcript transcript() {
        return transcript;
    }

    private Result execute(String line) {
        List<String> arguments = new ArrayList<>();
        for (Matcher word = ARGUMENT.matcher(line); word.find(); ) {
            arguments.add(word.group(1) == null ? word.group(2) : word.group(1));
        }
        return orchestrator.run(host, arguments);
    }

    /** Runs a command that must succeed. */
    void run(String line) {
        execute(line).expectSuccess();
    }

    /** Creates a service without waiting for it to converge. */
    void create(String name, String flagsAndImage) {
        run("service create --detach --no-resolve-image --name " + name + " " + flagsAndImage);
    }

    /** Runs a command that may fail, and records whether it failed. */
    void attempt(String step, String line) {
        transcript.add(step, List.of(execute(line).status() == 0 ? "done" : "refused"));
    }

    /** Waits until the command's output matches the pattern. */
    void awaitOutput(String line, String pattern) {
        Pattern expected = Pattern.compile(pattern, Pattern.MULTILINE);
        await(orchestrator + ": \"" + line + "\" prints " + pattern)
                .atMost(TIMEOUT)
                .pollInterval(SwarmFixture.POLL_INTERVAL)
                .until(() -> execute(line).out(), out -> expected.matcher(out).find());
    }

    /** Waits until the service shows the given replica count, such as {@code 2/3}. */
    void awaitReplicas(String service, String replicas) {
        awaitOutput("service ls --filter name=" + service + " --format '{{.Replicas}}'", "^" + Pattern.quote(replicas));
    }

    /** Waits until an update ends in a matching state. */
    void awaitUpdate(String service, String state) {
        awaitOutput(
                "service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}' " + service,
                "^" + state + "$");
    }

    /** Returns the IDs of the tasks that run or will run. */
    List<String> desiredTasks(String service) {
        return execute("service ps --format '{{.ID}} {{.DesiredState}}' " + service)
                .expectSuccess()
                .lines()
                .filter(line -> line.matches(".* (Ready|Running)"))
                .map(line -> line.split(" ")[0])
                .toList();
    }

    /** Records the output of a command. */
    void recordOutput(String step, String line) {
        transcript.add(step, execute(line).expectSuccess().lines().toList());
    }

    /** Records the distinct kinds of tasks, for cases where their counts are nondeterministic. */
    void recordTaskKinds(String step, String service) {
        transcript.add(step, tasks(service).distinct().toList());
    }

    /** Records the tasks of a service without their slots, which depend on nondeterministic placement. */
    void recordTasks(String step, String service) {
        transcript.add(step, tasks(service).toList());
    }

    private Stream<String> tasks(String service) {
        return execute("service ps --no-trunc --format '{{.Image}}|{{.DesiredState}}|{{.CurrentState}}|{{.Error}}' "
                        + service)
                .expectSuccess()
                .lines()
                .map(Transcript::normalize);
    }

    /** Records the nodes of the tasks whose desired state is running. */
    void recordNodes(String step, String service) {
        transcript.add(step, nodes(service));
    }

    /** Records the number of desired tasks per node, without the node names. */
    void recordSpread(String step, String service) {
        List<String> nodes = nodes(service);
        transcript.add(
                step,
                nodes.stream()
                        .distinct()
                        .map(node -> Collections.frequency(nodes, node) + " on a node")
                        .toList());
    }

    private List<String> nodes(String service) {
        return execute("service ps --filter desired-state=running --format '{{.Node}}' " + service)
                .expectSuccess()
                .lines()
                .toList();
    }

    /** Records all fields of an object except its identifiers. */
    void recordInspect(String step, String line) {
        transcript.add(step, JsonFlattener.lines(execute(line).expectSuccess()));
    }
}
