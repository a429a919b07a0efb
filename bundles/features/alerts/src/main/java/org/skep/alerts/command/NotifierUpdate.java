package org.skep.alerts.command;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.Notifier;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Swarm;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code notifier update}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("notifier update")
@Requires(Role.ADMIN)
@Command(
        name = "update",
        description = {
            "Change the URL or the key of a notifier",
            "Queued messages are kept, and a disabled notifier is enabled again."
        })
public final class NotifierUpdate implements ShellCommand, Validatable {

    @Parameters(paramLabel = "NOTIFIER", description = "Notifier name", completionCandidates = NotifierNames.class)
    private String name;

    @Secret
    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The receiver's URL; '-' reads a line from standard input")
    private String url;

    @Secret
    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "A webhook's signing key or an ntfy access token; '-' reads a line after the URL")
    private String key;

    private final Swarm swarm;
    private final Channels channels;

    @Activate
    public NotifierUpdate(@Reference Swarm swarm, @Reference Channels channels) {
        this.swarm = swarm;
        this.channels = channels;
    }

    @Override
    public void validate() {
        if (url == null && key == null) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "cannot update the notifier: no change is given", "specify --url or --key");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Optional<SecretValue> newUrl = read(session, "URL", url);
        Optional<SecretValue> newKey = read(session, "key", key);
        swarm.update(tx -> {
            Notifier stored = Notifier.named(tx, name);
            Notifier changed = stored.withCredentials(newUrl.orElse(stored.url()), newKey.or(stored::key));
            channels.find(stored.type())
                    .orElseThrow(() -> SkepException.state(
                            "INVALID_ARGUMENT",
                            "cannot update notifier " + name + ": its type " + stored.type() + " is not available",
                            "start the plug-in that adds the type"))
                    .validate(changed.url(), changed.key());
            tx.put(Notifier.TYPE, name, changed);
        });
        return Outcome.text(name);
    }

    private static Optional<SecretValue> read(Session session, String label, String argument)
            throws InterruptedException {
        return argument == null ? Optional.empty() : Optional.of(NotifierCreate.readSecret(session, label, argument));
    }
}
