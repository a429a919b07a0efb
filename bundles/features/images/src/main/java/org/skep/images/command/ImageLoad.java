package org.skep.images.command;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.images.SwarmImages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image load}: stores the images of an archive in the swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("image load")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "load", description = "Store the images of a \"docker save\" archive in the swarm")
public final class ImageLoad implements ShellCommand {

    @Recorded
    @Parameters(paramLabel = "FILE|-", description = "Archive, or - for standard input")
    private String file;

    @Recorded
    @Option(
            names = {"-t", "--tag"},
            paramLabel = "NAME[:TAG]",
            description = "Name for the archive's only image (default: the names in the archive)")
    private String tag = "";

    private final Control control;
    private final SwarmImages images;

    @Activate
    public ImageLoad(@Reference Control control, @Reference SwarmImages images) {
        this.control = control;
        this.images = images;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        // Like a build, a load can replace the image of a privileged service.
        control.hostAccess().buildImage("an archive");
        Optional<SwarmImageName> name = tag.isEmpty() ? Optional.empty() : Optional.of(SwarmImageName.parse(tag));
        if (name.isPresent() && !name.get().digest().isEmpty()) {
            throw SkepException.user("INVALID_ARGUMENT", "--tag cannot have a digest", "use NAME[:TAG]");
        }
        try (InputStream archive = session.open(file)) {
            List<SwarmImageName> stored = images.load(archive, name);
            // Scripts read the names from standard output.
            for (SwarmImages.StoredImage image : images.list()) {
                if (stored.contains(image.name()) && !image.platforms().isEmpty()) {
                    String platforms = String.join(", ", image.platforms());
                    session.err().println("Stored " + image.name().withDigest("") + " for " + platforms);
                }
            }
            return new Outcome.Text(
                    stored.stream().map(SwarmImageName::toString).toList());
        } catch (IOException e) {
            throw SkepException.external("INPUT_FAILED", "cannot read " + file + ": " + IoReasons.of(e), "", e);
        }
    }
}
