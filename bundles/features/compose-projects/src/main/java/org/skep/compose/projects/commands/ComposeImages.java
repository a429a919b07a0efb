package org.skep.compose.projects.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.listing.TableText;
import org.skep.compose.projects.ProjectImages;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.value.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code compose images}: lists the images of a project's containers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose images")
@Needs(Permission.READ)
@Command(name = "images", description = "List images used by the created containers")
public final class ComposeImages extends ServicesCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    private record Row(String imageId, String container, String repository, String tag, long bytes) {}

    private final List<NodeImages> imageEngines;

    @Activate
    public ComposeImages(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeImages> imageEngines) {
        super(control);
        this.imageEngines = imageEngines;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ProjectServices projectServices = projectServices(session);
        List<Row> rows = new ArrayList<>();
        for (Service service : projectServices.find(services)) {
            for (Task task : projectServices.newestTasks(service)) {
                rows.add(row(projectServices.containerName(task), task));
            }
        }
        boolean noTrunc = options.noTrunc() || options.quiet();
        return Outcome.table(
                List.of(
                        Column.hidden("ID", "ID", row -> TableText.shortId(row.imageId(), noTrunc)),
                        Column.of("CONTAINER", "ContainerName", Row::container),
                        Column.of("REPOSITORY", "Repository", Row::repository),
                        Column.of("TAG", "Tag", Row::tag),
                        Column.of("IMAGE ID", "ImageID", row -> TableText.shortId(row.imageId(), noTrunc)),
                        Column.of("SIZE", "Size", row -> row.bytes() == 0 ? "" : ByteSize.print(row.bytes()))),
                rows,
                options);
    }

    private Row row(String container, Task task) throws InterruptedException {
        String image = task.getSpec().getContainer().getImage().replaceFirst("@.*", "");
        int tagSeparator = image.lastIndexOf(':');
        boolean tagged = tagSeparator > image.lastIndexOf('/');
        // Look up the image by ID, because the tag may now point to a different image.
        String imageIdOrName = task.getSpec().getContainer().getLabelsOrDefault(ProjectImages.IMAGE_ID_LABEL, image);
        Optional<NodeImages.Present> localImage =
                imageEngines.isEmpty() ? Optional.empty() : imageEngines.get(0).find(imageIdOrName);
        return new Row(
                localImage.map(NodeImages.Present::id).orElse("").replaceFirst("^sha256:", ""),
                container,
                tagged ? image.substring(0, tagSeparator) : image,
                tagged ? image.substring(tagSeparator + 1) : "latest",
                localImage.map(NodeImages.Present::bytes).orElse(0L));
    }
}
