package org.skep.alerts.command;

import java.time.Duration;
import java.util.UUID;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.state.Notifier;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.Severity;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code notifier test}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("notifier test")
@Requires(Role.ADMIN)
@Command(name = "test", description = "Send a test message to a notifier, from this manager")
public final class NotifierTestCommand implements ShellCommand {

    @Parameters(paramLabel = "NOTIFIER", description = "Notifier name", completionCandidates = NotifierNames.class)
    private String name;

    private final Swarm swarm;
    private final Channels channels;

    @Activate
    public NotifierTestCommand(@Reference Swarm swarm, @Reference Channels channels) {
        this.swarm = swarm;
        this.channels = channels;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        Notifier notifier = Notifier.named(view, name);
        if (view.restoreMode() == RestoreMode.REHEARSAL) {
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot send a test message to notifier " + name + ": the swarm is a rehearsal of a restore",
                    "test the notifier in the original swarm");
        }
        String summary = "This is a test message from Skep";
        Condition condition = new Condition("test", name, notifier.stack(), Severity.WARNING, summary, Duration.ZERO);
        Notification notification = new Notification("msg_" + UUID.randomUUID(), swarm.now(), false, condition);
        Delivery result = channels.send(notifier, notification);
        if (result instanceof Delivery.Failed failed) {
            throw failure(failed.reason());
        }
        if (result instanceof Delivery.Rejected rejected) {
            throw failure(rejected.reason());
        }
        if (result instanceof Delivery.Gone gone) {
            throw failure(gone.reason());
        }
        String sent = "Sent a test message to " + name;
        return notifier.enabled()
                ? Outcome.text(sent)
                : Outcome.text(sent, "The notifier is disabled. To enable it, run 'notifier update'.");
    }

    private SkepException failure(String reason) {
        return SkepException.external(
                "NOTIFICATION_FAILED",
                "cannot send a test message to notifier " + name + ": " + reason,
                "check the receiver; to change the URL or the key, run 'notifier update'",
                null);
    }
}
