package org.skep.shell.commands.volume;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.volume.VolumeCopies;
import org.skep.command.support.volume.VolumeRemover;
import org.skep.control.Control;
import org.skep.control.Volumes;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.shell.commands.Pruner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code volume prune}: removes unused volumes and their data on all nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume prune")
@Needs(Permission.MANAGE_VOLUMES)
@Command(name = "prune", description = "Remove unused anonymous volumes")
public final class VolumePrune implements ShellCommand, Validatable {

    private static final FilterKeys<Volume> FILTER_KEYS = new FilterKeys<Volume>()
            // The "all" filter is Docker's alternative to --all. run() evaluates that filter, so the predicate matches
            // every volume here.
            .flag("all", (volume, all) -> true)
            .label("label", VolumePrune::labels)
            .noLabel("label!", VolumePrune::labels);

    @Option(
            names = {"-a", "--all"},
            description = "Remove all unused volumes, not just anonymous ones")
    private boolean all;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Recorded
    @Option(
            names = "--filter",
            paramLabel = "KEY=VALUE",
            description = "Filter the volumes to remove, such as label=a (repeatable)")
    private List<String> filters = List.of();

    @Spec
    private CommandSpec command;

    private final Control control;

    @Activate
    public VolumePrune(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        new FilterOption(filters, command).toPredicate(FILTER_KEYS);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Predicate<Volume> matches = new FilterOption(filters, command).toPredicate(FILTER_KEYS);
        boolean includeNamed = all || filters.contains("all=1") || filters.contains("all=true");
        List<Volume> volumes = control.volumes().list().stream()
                .filter(matches)
                .filter(volume -> includeNamed || labels(volume).containsKey(Volumes.ANONYMOUS))
                .toList();
        if (!force) {
            // A volume that becomes unused while the prompt is open stays.
            volumes = new VolumeCopies(control).find(volumes, true);
            if (!new Confirmation(session)
                    .confirm("This will delete all " + (includeNamed ? "" : "anonymous ")
                            + "volumes that no service or task uses, and their data on all nodes."
                            + VolumeCopies.describe(volumes.stream()
                                    .map(VolumePrune::withoutKeptCopies)
                                    .toList()))) {
                throw SkepException.user("CANCELLED", "volume prune has been cancelled", "");
            }
        }
        Map<String, Volume> listed = volumes.stream().collect(Collectors.toMap(Names::of, volume -> volume));
        return new Pruner("Deleted Volumes:")
                .prune(
                        volumes.stream().map(Names::of).toList(),
                        name -> new VolumeRemover(control, session)
                                .remove(
                                        force
                                                ? VolumeRemover.allCopies(name)
                                                : VolumeRemover.onlyListedCopies(listed.get(name))));
    }

    private static Volume withoutKeptCopies(Volume volume) {
        return volume.toBuilder()
                .clearLocations()
                .addAllLocations(volume.getLocationsList().stream()
                        .filter(copy -> !copy.getData().getExternal())
                        .toList())
                .build();
    }

    private static Map<String, String> labels(Volume volume) {
        return volume.getSpec().getAnnotations().getLabelsMap();
    }
}
