package org.skep.shell.commands.node;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.feature.NodeUninstaller;
import org.skep.command.support.feature.SshOptions;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node rm}: removes nodes that have left the swarm or are permanently down. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"node rm", "node remove"})
@Needs(Permission.MANAGE_NODES)
@Command(name = "rm", description = "Remove one or more nodes from the swarm")
public final class NodeRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description = "Node host names or IDs",
            completionCandidates = NodeNames.class)
    private List<String> nodes;

    @Option(
            names = {"-f", "--force"},
            description = "Remove the node even if it is not down")
    private boolean force;

    @Option(
            names = "--wipe",
            description =
                    "First uninstall Skep and delete its tasks and state on the host (only for nodes from 'node create')")
    private boolean wipe;

    @Mixin
    private SshOptions ssh = new SshOptions();

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;
    private final Features features;

    @Activate
    public NodeRm(@Reference Control control, @Reference Features features) {
        this.control = control;
        this.features = features;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<String> selected = ifExists.select(nodes, reference -> exists(reference, session));
        if (wipe && !selected.isEmpty()) {
            return features.call(
                    NodeUninstaller.class,
                    "node rm --wipe",
                    uninstaller -> force || new Confirmation(session).confirm(wipeWarning(selected))
                            ? uninstaller.uninstall(selected, ssh, session)
                            : Outcome.done());
        }
        return Outcome.each(selected, node -> {
            control.nodes().remove(node, force);
            return Outcome.text(node);
        });
    }

    /** Unlike {@link ObjectLookup}, finds a host name that several nodes share, so that the removal reports it. */
    private boolean exists(String reference, Session session) {
        List<Node> all = control.nodes().list();
        if (reference.equals("self")
                || all.stream()
                        .anyMatch(node -> node.getDescription().getHostname().equals(reference))) {
            return true;
        }
        boolean isId = all.stream().anyMatch(node -> node.getId().startsWith(reference));
        if (isId && reference.length() < ObjectLookup.MIN_ID_LENGTH) {
            ObjectLookup.warnAboutShortId(reference, session);
            return false;
        }
        return isId;
    }

    private String wipeWarning(List<String> selected) {
        List<String> lines = new ArrayList<>(List.of("This uninstalls Skep from " + String.join(", ", selected)
                + ". The volumes of the Docker Engine remain there; those of the process runtime are deleted."));
        List<Volume> volumes = control.volumes().list();
        for (String reference : selected) {
            String id = control.nodes().getForRemoval(reference).getId();
            List<String> affected = Stream.concat(
                            volumes.stream()
                                    .filter(volume -> VolumeLocations.isCurrentOn(volume, id))
                                    .map(volume -> "the data of volume " + Names.of(volume)),
                            control.tasks().onNode(id).stream()
                                    .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                                    .map(task -> "the running task " + TaskNames.of(task)))
                    .toList();
            if (!affected.isEmpty()) {
                lines.add("Node " + reference + " has " + String.join(", ", affected)
                        + ". To move them first, run \"node drain --wait " + reference + "\".");
            }
        }
        return String.join("\n", lines);
    }
}
