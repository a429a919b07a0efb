package org.skep.images.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.images.SwarmImages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image rm}: removes stored images that no service uses. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"image rm", "image remove"})
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "rm", description = "Remove one or more images that the swarm stores")
public final class ImageRm implements ShellCommand {

    @Recorded
    @Parameters(arity = "1..*", paramLabel = "IMAGE", description = "Images, as NAME[:TAG] or NAME@DIGEST")
    private List<String> references;

    @Option(
            names = {"-f", "--force"},
            description = "Remove an image even if an earlier revision of a service uses it")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final SwarmImages images;

    @Activate
    public ImageRm(@Reference SwarmImages images) {
        this.images = images;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.each(references, reference -> {
            try {
                images.remove(SwarmImageName.parse(reference), force);
            } catch (SkepException e) {
                // The removal looks up no other object.
                if (ifExists.isSet() && e.code().equals(ErrorCodes.NOT_FOUND)) {
                    return Outcome.done();
                }
                throw e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while removing " + reference, "");
            }
            return Outcome.text(reference);
        });
    }
}
