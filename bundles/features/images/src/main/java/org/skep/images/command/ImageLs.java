package org.skep.images.command;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.ColumnFilter;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.images.SwarmImages;
import org.skep.images.SwarmImages.StoredImage;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.HumanDurations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code image ls}: lists the images that the swarm stores. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"image ls", "image list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List the images that the swarm stores")
public final class ImageLs implements ShellCommand, Validatable {

    /** The length of {@code sha256:} and 12 digits. */
    private static final int SHORT_DIGEST_LENGTH = 19;

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private ColumnFilter filter = new ColumnFilter();

    private final SwarmImages images;
    private final List<SwarmBuilds> builds;
    private final InstantSource clock;

    @Activate
    public ImageLs(
            @Reference SwarmImages images,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<SwarmBuilds> builds) {
        this(images, builds, InstantSource.system());
    }

    ImageLs(SwarmImages images, List<SwarmBuilds> builds, InstantSource clock) {
        this.images = images;
        this.builds = builds;
        this.clock = clock;
    }

    @Override
    public void validate() {
        filter.check(columns(Map.of(), /* copies= */ null, clock.instant()));
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<StoredImage> stored = images.list();
        SwarmImages.Copies copies = images.countCopies();
        Map<SwarmImageName, String> sources =
                builds.isEmpty() ? Map.of() : builds.get(0).sources();
        Instant now = clock.instant();
        List<Column<StoredImage>> columns = columns(sources, copies, now);
        return Outcome.table(columns, filter.apply(columns, stored), options);
    }

    /** Returns the shortest name that identifies the image. */
    static String name(StoredImage image) {
        SwarmImageName name = image.name();
        return (name.tag().isEmpty() ? name : name.withDigest("")).toString();
    }

    private static String source(StoredImage image, Map<SwarmImageName, String> sources) {
        return sources.getOrDefault(
                new SwarmImageName(image.name().repository(), "", image.name().digest()), "");
    }

    /** Names a built image as its services do. The tag {@code latest} is not always the deployed version. */
    private String displayName(StoredImage image, String source) {
        String tag = image.name().tag();
        String repository = SwarmImageName.HOST + "/" + image.name().repository();
        if (!source.isEmpty() && (tag.isEmpty() || tag.equals("latest"))) {
            return repository + ":" + source;
        }
        return tag.isEmpty() && !options.noTrunc() ? repository + ":<none>" : name(image);
    }

    private String digest(StoredImage image) {
        String digest = image.name().digest();
        return options.noTrunc() ? digest : digest.substring(0, SHORT_DIGEST_LENGTH);
    }

    private static String copies(StoredImage image, SwarmImages.Copies copies) {
        int count = copies.byDigest().getOrDefault(image.name().digest(), 0);
        return count + "/" + copies.managers() + (count == 0 ? " (missing)" : "");
    }

    private static String users(StoredImage image) {
        return image.services().isEmpty() && image.inHistory() ? "(history)" : String.join(",", image.services());
    }

    private List<Column<StoredImage>> columns(
            Map<SwarmImageName, String> sources, SwarmImages.Copies copies, Instant now) {
        return List.of(
                Column.hidden("IMAGE", "Image", ImageLs::name),
                Column.of("IMAGE", "", image -> displayName(image, source(image, sources))),
                Column.hidden("SOURCE", "Source", image -> source(image, sources)),
                Column.of("DIGEST", "Digest", this::digest),
                Column.of("PLATFORMS", "Platforms", image -> String.join(",", image.platforms())),
                Column.of("SIZE", "Size", image -> ByteSize.print(image.bytes())),
                Column.of("COPIES", "Copies", image -> copies(image, copies)),
                Column.of(
                        "PUSHED",
                        "PushedAt",
                        image -> HumanDurations.format(Duration.between(image.pushedAt(), now)) + " ago"),
                Column.of("USED BY", "UsedBy", ImageLs::users));
    }
}
