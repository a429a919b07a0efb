package org.skep.alerts.command;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.text.Texts;
import org.skep.api.SkepException;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code notifier create}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("notifier create")
@Requires(Role.ADMIN)
@Command(
        name = "create",
        description = {"Create a notifier, which receives alerts", "The URL and the key are stored as secrets."})
public final class NotifierCreate implements ShellCommand, Validatable {

    private static final int MAX_NOTIFIERS = 20;
    private static final int MAX_SECRET_LENGTH = 4096;
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}");

    @Recorded
    @Parameters(paramLabel = "NAME", description = "Notifier name")
    private String name;

    @Option(
            names = "--type",
            required = true,
            paramLabel = "TYPE",
            description = "'webhook', 'ntfy', 'slack', or a type that a plug-in adds",
            completionCandidates = ChannelTypes.class)
    private String type;

    @Secret
    @Option(
            names = "--url",
            required = true,
            paramLabel = "URL",
            description = "The receiver's URL; '-' reads a line from standard input")
    private String url;

    @Secret
    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "A webhook's signing key or an ntfy access token; '-' reads a line after the URL")
    private String key;

    @Recorded
    @Option(names = "--stack", paramLabel = "STACK", description = "Send only the alerts of this stack and down nodes")
    private String stack;

    @Option(names = "--releases", description = "Also send a message for each successful release of a stack")
    private boolean releases;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final Swarm swarm;
    private final Channels channels;

    @Activate
    public NotifierCreate(@Reference Swarm swarm, @Reference Channels channels) {
        this.swarm = swarm;
        this.channels = channels;
    }

    @Override
    public void validate() {
        checkName("notifier", name);
        if (stack != null) {
            checkName("stack", stack);
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        NotificationChannel channel = channels.find(type).orElseThrow(this::unknownType);
        SecretValue secretUrl = readSecret(session, "URL", url);
        Optional<SecretValue> secretKey = key == null ? Optional.empty() : Optional.of(readSecret(session, "key", key));
        channel.validate(secretUrl, secretKey);
        String id = UUID.randomUUID().toString();
        Notifier notifier = new Notifier(
                id,
                name,
                type,
                secretUrl,
                secretKey,
                Optional.ofNullable(stack),
                Optional.empty(),
                releases ? Optional.of(swarm.now()) : Optional.empty());
        Optional<Notifier> kept = swarm.compute(tx -> {
            Optional<Notifier> existing = ifNotExists.existing(() -> tx.get(Notifier.TYPE, name));
            if (existing.isEmpty()) {
                create(tx, notifier);
            }
            return existing;
        });
        kept.ifPresent(existing -> Differences.NONE
                .compare("--type", existing.type(), type)
                .compare("--url", existing.url(), secretUrl)
                .compare("--key", existing.key(), secretKey)
                .compare("--stack", existing.stack(), notifier.stack())
                .compare("--releases", existing.releasesSince().isPresent(), releases)
                .warn(session, "notifier " + name, "see \"notifier update\""));
        return Outcome.text(name);
    }

    private static void create(SwarmTransaction tx, Notifier notifier) {
        String prefix = "cannot create notifier " + notifier.name();
        if (tx.get(Notifier.TYPE, notifier.name()).isPresent()) {
            throw SkepException.state(
                    "NOTIFIER_NAME_TAKEN",
                    prefix + ": the name is in use",
                    "change the notifier with 'notifier update'");
        }
        if (tx.resources(Notifier.TYPE).size() >= MAX_NOTIFIERS) {
            throw SkepException.state(
                    "TOO_MANY_NOTIFIERS",
                    prefix + ": a swarm can have at most " + MAX_NOTIFIERS + " notifiers",
                    "remove a notifier with 'notifier rm'");
        }
        tx.put(Notifier.TYPE, notifier.name(), notifier);
    }

    private static void checkName(String kind, String value) {
        if (!VALID_NAME.matcher(value).matches()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid " + kind + " name '" + Texts.line(value, 80) + "'",
                    "use at most 63 letters, digits, '_', '.' and '-', and start with a letter or a digit");
        }
    }

    private SkepException unknownType() {
        return SkepException.user(
                "INVALID_ARGUMENT",
                "unknown notifier type '" + Texts.line(type, 80) + "'",
                "the types are " + String.join(", ", channels.types()));
    }

    static SecretValue readSecret(Session session, String label, String argument) throws InterruptedException {
        String value = argument.equals("-") ? session.secret("Enter " + label + ": ") : argument;
        if (value.isBlank() || value.length() > MAX_SECRET_LENGTH) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid " + label + ": the value must have 1 to " + MAX_SECRET_LENGTH + " characters",
                    "see 'notifier create --help'");
        }
        return new SecretValue(value);
    }
}
