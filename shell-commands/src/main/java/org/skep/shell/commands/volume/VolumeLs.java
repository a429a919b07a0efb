package org.skep.shell.commands.volume;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.DecimalSize;
import org.skep.rules.volume.VolumeSummary;
import org.skep.shell.commands.listing.LabelColumns;
import org.skep.shell.commands.listing.LastBackupText;
import org.skep.template.task.TaskTemplates;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code volume ls}: lists the swarm's volumes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"volume ls", "volume list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List volumes")
public final class VolumeLs implements ShellCommand {

    private static final String DANGLING = "dangling";
    private static final int MAX_LISTED_NODES = 3;

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> filterKeys(Set.of()));

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<WorkerVolumes> workerVolumes = new CopyOnWriteArrayList<>();

    private final Control control;

    @Activate
    public VolumeLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        Optional<WorkerVolumes> worker = WorkerVolumes.ifWorker(workerVolumes);
        Predicate<Volume> matches = filter.toPredicate(filterKeys(
                filter.has(DANGLING)
                        ? worker.map(WorkerVolumes::usedNames).orElseGet(this::usedVolumeNames)
                        : Set.of()));
        List<Volume> volumes = worker
                .map(WorkerVolumes::list)
                .orElseGet(() -> control.volumes().list())
                .stream()
                .filter(matches)
                .sorted(Comparator.comparing(Names::of, new NaturalOrder()))
                .toList();
        Column<Volume> name = Column.of("VOLUME NAME", "Name", Names::of);
        Column<Volume> driver = Column.of(
                "DRIVER", "Driver", volume -> VolumeLocations.driver(volume).getName());
        Column<Volume> labels = Column.hidden(
                "LABELS",
                "Labels",
                volume -> LabelColumns.print(volume.getSpec().getAnnotations().getLabelsMap()));
        Column<Volume> scope = Column.hidden("SCOPE", "Scope", volume -> worker.isPresent() ? "local" : "global");
        Column<Volume> labelLookup = LabelColumns.lookupColumn(
                volume -> volume.getSpec().getAnnotations().getLabelsMap());
        Column<Volume> nodes = Column.of("NODES", "Nodes", VolumeLs::nodes);
        Column<Volume> size = Column.of(
                "SIZE",
                "Size",
                volume -> new VolumeSummary(volume)
                        .sizeBytes()
                        .map(DecimalSize::print)
                        .orElse(""));
        Column<Volume> status = Column.of("STATUS", "Status", volume -> new VolumeSummary(volume).status());
        Instant now = Instant.now();
        Column<Volume> backup = Column.of("LAST BACKUP", "LastBackup", volume -> LastBackupText.of(volume, now));
        // With -q, only the first column is printed, and that must be the name.
        return Outcome.table(
                options.quiet()
                        ? List.of(name, driver, nodes, size, backup, status, scope, labels, labelLookup)
                        : List.of(driver, name, nodes, size, backup, status, scope, labels, labelLookup),
                volumes,
                options);
    }

    private static String nodes(Volume volume) {
        List<String> names = new VolumeSummary(volume).nodes();
        return names.size() > MAX_LISTED_NODES ? names.size() + " nodes" : String.join(", ", names);
    }

    private static FilterKeys<Volume> filterKeys(Set<String> used) {
        return new FilterKeys<Volume>()
                .flag(DANGLING, (volume, dangling) -> used.contains(Names.of(volume)) != dangling)
                .key(
                        "driver",
                        (volume, driver) ->
                                VolumeLocations.driver(volume).getName().equals(driver))
                .label("label", volume -> volume.getSpec().getAnnotations().getLabelsMap())
                .search("name", Names::of);
    }

    /** Returns the volumes that services or unfinished tasks use. */
    private Set<String> usedVolumeNames() {
        Stream<TaskSpec> serviceTaskSpecs = control.services().list().stream()
                .map(service -> service.getSpec().getTask());
        Map<String, NodeDescription> nodes =
                control.nodes().list().stream().collect(Collectors.toMap(Node::getId, Node::getDescription));
        Stream<String> usedByTasks = control.tasks().list().stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE)
                .flatMap(task -> mountedNames(task.getSpec())
                        .map(name -> expand(
                                name,
                                task,
                                nodes.getOrDefault(task.getNodeId(), NodeDescription.getDefaultInstance()))));
        return Stream.concat(serviceTaskSpecs.flatMap(VolumeLs::mountedNames), usedByTasks)
                .collect(Collectors.toSet());
    }

    private static Stream<String> mountedNames(TaskSpec task) {
        return task.getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .map(Mount::getSource);
    }

    private static String expand(String name, Task task, NodeDescription node) {
        return TaskTemplates.expandVolumeName(
                task,
                new TaskTemplates.NodeFields(
                        node.getHostname(),
                        node.getPlatform().getOs(),
                        node.getPlatform().getArchitecture()),
                name);
    }
}
