package org.skep.alerts.command;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.Silence;
import org.skep.alerts.text.Texts;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.text.Durations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code alert silence}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("alert silence")
@Requires(Role.OPERATOR)
@Command(name = "silence", description = "Stop sending matching alerts for a limited time")
public final class AlertSilence implements ShellCommand, Validatable {

    private static final int MAX_SILENCES = 100;
    private static final int MAX_LENGTH = 255;
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    @Parameters(
            arity = "1..*",
            paramLabel = "PATTERN",
            description = "Alert names, such as node-down/host2; '*' matches any text",
            completionCandidates = AlertNames.class)
    private List<String> patterns;

    @Recorded
    @Option(names = "--for", paramLabel = "DURATION", description = "Length of the silence (default 2h)")
    private String duration = "2h";

    @Option(names = "--comment", paramLabel = "TEXT", description = "Reason for the silence")
    private String comment = "";

    private final Swarm swarm;

    @Activate
    public AlertSilence(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public void validate() {
        Duration length = Durations.parse("--for", duration);
        if (length.isZero() || length.compareTo(MAX_DURATION) > 0) {
            throw SkepException.user("INVALID_ARGUMENT", "invalid --for: " + duration, "use a value from 1s to 365d");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Duration length = Durations.parse("--for", duration);
        Instant until = swarm.now().plus(length);
        String user = session.user();
        String text = Texts.line(comment, MAX_LENGTH);
        return EachName.update(swarm, patterns, (tx, pattern) -> put(tx, new Silence(pattern, until, user, text)));
    }

    private static void put(SwarmTransaction tx, Silence silence) {
        String pattern = silence.pattern();
        String printable = Texts.line(pattern, MAX_LENGTH);
        // Every alert name has a slash, so a pattern without a slash or a wildcard would match nothing.
        if (!printable.equals(pattern) || !(pattern.contains("/") || pattern.contains("*"))) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid alert pattern '" + printable + "'",
                    "use TYPE/SUBJECT, such as node-down/host2 or 'node-down/*'");
        }
        boolean exists = tx.get(Silence.TYPE, pattern).isPresent();
        if (!exists && tx.resources(Silence.TYPE).size() >= MAX_SILENCES) {
            throw SkepException.state(
                    "TOO_MANY_SILENCES",
                    "cannot silence " + pattern + ": a swarm can have at most " + MAX_SILENCES + " silences",
                    "remove a silence with 'alert unsilence'");
        }
        tx.put(Silence.TYPE, pattern, silence);
    }
}
