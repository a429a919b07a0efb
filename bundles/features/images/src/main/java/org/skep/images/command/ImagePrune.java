package org.skep.images.command;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.images.SwarmImages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code image prune}: removes stored images that no service or revision uses. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("image prune")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "prune", description = "Remove unused, untagged images that the swarm stores")
public final class ImagePrune implements ShellCommand {

    @Option(
            names = {"-a", "--all"},
            description = "Also remove unused images that have a tag")
    private boolean all;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Option(names = "--dry-run", description = "Show the images without removing them")
    private boolean dryRun;

    private final SwarmImages images;

    @Activate
    public ImagePrune(@Reference SwarmImages images) {
        this.images = images;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        String warning = "This will remove all " + (all ? "" : "untagged ")
                + "stored images that no service or earlier revision uses.";
        if (!force && !dryRun && !new Confirmation(session).confirm(warning)) {
            throw SkepException.user("CANCELLED", "image prune has been cancelled", "");
        }
        List<String> lines = new ArrayList<>(List.of(dryRun ? "Would delete:" : "Deleted Images:"));
        images.prune(all, dryRun).forEach(image -> lines.add(ImageLs.name(image)));
        return lines.size() == 1 ? Outcome.done() : new Outcome.Text(lines);
    }
}
