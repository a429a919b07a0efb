package org.skep.store.placement;

import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Task;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.placement.Outdated;
import org.skep.protocol.volume.HostPathState;
import org.skep.store.View;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.NodePaths;
import org.skep.store.volume.VolumeUse;

/** Decides from the result of a search which nodes have the sources of one task. */
public record SourceCopies(View view, MountSearch search, Task task) {

    /** Returns a source that the task requires, and that the node lacks. */
    public Optional<MountSource> findMissing(String nodeId) {
        return missing(nodeId).findFirst();
    }

    public Stream<MountSource> missing(String nodeId) {
        MountSources sources = new MountSources(view);
        return sources.required(task).stream()
                .filter(source -> !sources.isLastUsedOn(task, source, nodeId) && !isUsable(source, nodeId));
    }

    private boolean isUsable(MountSource source, String nodeId) {
        boolean isProtected =
                source.isPath() && new MountSources(view).isProtected(task, source) && !search.isShared(source, nodeId);
        return switch (search.state(source, nodeId)) {
            case PATH_PRESENT -> !isProtected || findOtherUser(source, nodeId).isEmpty();
            case PATH_EMPTY -> !isProtected || !hidesData(source, nodeId);
            // An older node rejects the task, or creates the directory. Only a writer could then lose data.
            case PATH_UNKNOWN -> !source.autoCreated() || !source.holdsData();
            default ->
                source.isPath()
                        && new MountSources(view).isProtected(task, source)
                        && source.autoCreated()
                        && readsNothing(source);
        };
    }

    /**
     * Returns who has written to a directory whose files are not the task's data. With constraints that exclude
     * the previous node, the user has chosen the directory of another node.
     */
    private Optional<String> findOtherUser(MountSource source, String nodeId) {
        boolean isSentAway = lastUse(source).isPresent() ? isSentAwayFrom(lastNode(source)) : selectsNode();
        boolean hasRejoined =
                lastUse(source).map(new MountSources(view)::currentNodeId).equals(Optional.of(nodeId));
        if (!source.holdsData() || isSentAway || hasRejoined) {
            return Optional.empty();
        }
        return findOtherWriter(source, nodeId);
    }

    /** Returns whether the node has files that the user has put there, or that are on shared storage. */
    public boolean hasCopy(MountSource source, String nodeId) {
        return search.state(source, nodeId) == HostPathState.PATH_PRESENT
                && (search.isShared(source, nodeId)
                        || findOtherWriter(source, nodeId).isEmpty());
    }

    private Optional<String> findOtherWriter(MountSource source, String nodeId) {
        NodePaths paths = paths(nodeId);
        boolean isOnlyReplica = new VolumeUse(view).isSingleSlot(task, Mount.getDefaultInstance());
        if (isOnlyReplica && paths.isWrittenBy(source, task)) {
            return Optional.of("earlier tasks");
        }
        // The user may have no access to the other service, so the message does not name it.
        return Optional.of("another service")
                .filter(any -> paths.hasOnlyOtherWriters(source, task)
                        || isOnlyReplica && paths.hasFormerWriter(source, task));
    }

    /** A removed node has no labels any more, so only a constraint that names another node excludes it. */
    public boolean isSentAwayFrom(Node previous) {
        return !Outdated.meetsConstraints(previous, task.getSpec())
                && (!previous.getId().isEmpty() || selectsNode());
    }

    private boolean selectsNode() {
        return task.getSpec().getPlacement().getConstraintsList().stream()
                .anyMatch(constraint -> constraint.matches("(?i)\\s*node\\.(hostname|id)\\s*==.*"));
    }

    /** An empty directory that a user has created is a choice, but a directory that Skep has created is not. */
    private boolean hidesData(MountSource source, String nodeId) {
        return paths(nodeId).mayBeCreated(source)
                && switch (search.state(source, lastNodeId(source))) {
                    case PATH_PRESENT -> true;
                    case PATH_EMPTY -> false;
                    // Replicas that have written nothing still fail over to the nodes of each other.
                    default ->
                        source.holdsData()
                                ? !new MountSources(view).isUsedByReplicaOn(task, source, nodeId)
                                : !readsNothing(source);
                };
    }

    /** Returns whether the task only reads the source, and no files are known to be there. */
    private boolean readsNothing(MountSource source) {
        String nodeId = lastNodeId(source);
        return !source.holdsData()
                && (search.hasResponded(nodeId)
                        ? search.state(source, nodeId) != HostPathState.PATH_PRESENT
                        : !new NodePaths(view, lastNode(source)).hasFiles(source));
    }

    /** Says that no suitable node has the source, and names the remedies, the safest first. */
    public String explainMissing(MountSource source, String firstRemedy) {
        return explainMissing(source, lastUse(source).map(UsedMountSource::getHostname), firstRemedy);
    }

    /** @param hostname the node on which the task has used the source */
    public String explainMissing(MountSource source, Optional<String> hostname, String firstRemedy) {
        String problem = hostname.map(name -> "the task has used " + source + " on node " + name
                        + ", and no other suitable node has its source")
                .orElse("no suitable node has the source of " + source);
        String remedies = !source.isPath()
                ? "create the volume in the engine of a suitable node, and check its driver; to start without the"
                        + " data, run \"volume update " + source.name() + " --relocate empty\""
                : copyAdvice(source)
                        + (source.autoCreated()
                                ? "; "
                                        + BindMounts.startEmptyAdvice(
                                                task.getServiceAnnotations().getName())
                                : ", or create the path there");
        String note = view.nodes().all().stream()
                .filter(node -> source.isPath() && Outdated.meetsConstraints(node, task.getSpec()))
                .filter(node -> !hostname.equals(Optional.of(Names.of(node))))
                .flatMap(node -> explainRejection(source, node))
                .sorted()
                .findFirst()
                .orElse("");
        return problem + note + "; " + firstRemedy + remedies;
    }

    /** A waiting task starts as soon as the directory has a file, and a job cannot be scaled to 0. */
    private String copyAdvice(MountSource source) {
        if (new MountSources(view).isJob(task)) {
            return "copy the path to a suitable node under a temporary name, and rename the complete copy";
        }
        return (source.holdsData() ? "scale the service to 0 while you " : "") + "copy the path to a suitable node";
    }

    /** Explains why a directory that exists, or may exist, does not count. */
    private Stream<String> explainRejection(MountSource source, Node node) {
        String created = " (Skep may have created the directory on node " + Names.of(node);
        return switch (search.state(source, node.getId())) {
            case PATH_PRESENT ->
                findOtherUser(source, node.getId())
                        .map(user -> " (there is a directory on node " + Names.of(node) + " for " + user
                                + "; to use that directory, select the node with a constraint)")
                        .stream();
            case PATH_EMPTY ->
                Stream.of(created + ", and the directory is empty)")
                        .filter(any -> new NodePaths(view, node).mayBeCreated(source));
            case PATH_UNKNOWN -> Stream.of(" (node " + Names.of(node) + " must be upgraded to report its directories)");
            default -> Stream.empty();
        };
    }

    private Optional<UsedMountSource> lastUse(MountSource source) {
        return new MountSources(view).lastUse(task, source);
    }

    private String lastNodeId(MountSource source) {
        return lastUse(source).orElseThrow().getNodeId();
    }

    /** The history of a removed node is stored under its host name. */
    private Node lastNode(MountSource source) {
        UsedMountSource used = lastUse(source).orElseThrow();
        return view.nodes().get(used.getNodeId()).orElseGet(() -> Node.newBuilder()
                .setDescription(NodeDescription.newBuilder().setHostname(used.getHostname()))
                .build());
    }

    private NodePaths paths(String nodeId) {
        return new NodePaths(view, view.nodes().get(nodeId).orElse(Node.getDefaultInstance()));
    }
}
