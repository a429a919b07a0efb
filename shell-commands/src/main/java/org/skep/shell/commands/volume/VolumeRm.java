package org.skep.shell.commands.volume;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.command.support.ObjectRemover;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.volume.VolumeCopies;
import org.skep.command.support.volume.VolumeRemover;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.shell.commands.ObjectLookup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume rm}: removes unused volumes and their data on all nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"volume rm", "volume remove"})
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "rm",
        description = {
            "Remove one or more volumes and their data",
            "Prompts for confirmation unless --force is given. With --force, engine volumes that Skep did not create are kept."
        })
public final class VolumeRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "VOLUME",
            description = "Volume names",
            completionCandidates = VolumeNames.class)
    private List<String> references;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation, and do not error if the volume does not exist")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public VolumeRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ObjectLookup<Volume> lookup = new ObjectLookup<>(control.volumes()::get, Names::of);
        List<String> selected = ifExists.select(references, reference -> lookup.exists(reference, session));
        // Only the prompt names the engines' own volumes, so --force keeps them.
        List<Volume> listed = force
                ? List.of()
                : new VolumeCopies(control)
                        .find(
                                selected.stream()
                                        .flatMap(reference -> find(reference).stream())
                                        .distinct()
                                        .toList(),
                                false);
        if (!listed.isEmpty() && !confirm(listed, session)) {
            throw SkepException.user("CANCELLED", "volume rm has been cancelled", "");
        }
        VolumeRemover remover = new VolumeRemover(control, session);
        return new ObjectRemover(force)
                .removeEach(
                        selected,
                        reference -> remover.remove(
                                force
                                        ? VolumeRemover.allCopies(reference).setLeftovers(true)
                                        : confirmed(reference, listed)));
    }

    private static RemoveVolumeRequest.Builder confirmed(String reference, List<Volume> listed) {
        Volume volume = listed.stream()
                .filter(each -> Names.of(each).equals(reference) || each.getId().equals(reference))
                .findFirst()
                .orElse(Volume.getDefaultInstance());
        return VolumeRemover.onlyListedCopies(volume)
                .setReference(reference)
                .addAllExternalNodeIds(volume.getLocationsList().stream()
                        .filter(copy -> copy.getData().getExternal())
                        .map(VolumeLocation::getNodeId)
                        .toList());
    }

    private Optional<Volume> find(String reference) {
        try {
            return Optional.of(control.volumes().get(reference));
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static boolean confirm(List<Volume> volumes, Session session) throws InterruptedException {
        return new Confirmation(session)
                .confirm("This will delete the data of " + (volumes.size() == 1 ? "volume " : "volumes ")
                        + volumes.stream().map(Names::of).collect(Collectors.joining(", "))
                        + " on all nodes." + VolumeCopies.describe(volumes));
    }
}
