package org.skep.compose.projects;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.runtime.ContainerLabels;
import org.skep.command.support.progress.ServiceWaiter;
import org.skep.command.support.stack.ExactNames;
import org.skep.command.support.stack.StackChanges;
import org.skep.command.support.volume.VolumeRemover;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.volume.VolumeLocation;

/**
 * Removes the objects of this node's project, for {@code compose down}.
 *
 * @param file empty if the user has only named the project, which selects all its objects
 */
public record ProjectRemover(ComposeProjects projects, String project, Optional<Project> file) {

    public record Options(boolean volumes, boolean orphans, Optional<Duration> killAfter) {}

    public Outcome remove(Options options) throws InterruptedException {
        ProjectOwnership stack = ProjectOwnership.of(control(), project);
        List<Service> orphans =
                file.map(named -> ProjectServices.orphans(named, stack.own())).orElse(List.of());
        Map<Boolean, List<Service>> selected = stack.own().stream()
                .collect(Collectors.partitioningBy(
                        own -> ProjectServices.isSelected(file, own) || options.orphans() && orphans.contains(own)));
        List<Service> removed = selected.get(true);
        List<Service> kept = Stream.concat(selected.get(false).stream(), stack.others().stream())
                .toList();
        Map<Boolean, List<Volume>> volumes = (options.volumes() ? volumes() : Stream.<Volume>empty())
                .collect(Collectors.partitioningBy(volume -> isSelected(volume, removed) && !isMounted(volume, kept)));
        Node self = control().nodes().get("self");
        volumes.get(true).forEach(volume -> requireLocal(volume, self));

        if (options.killAfter().isPresent()) {
            projects.stopAndWait(new ProjectServices(control(), project), removed, options.killAfter());
        }
        List<StackChange> changes = kept.isEmpty()
                ? control()
                        .leader()
                        .list(
                                leader -> leader.removeStack(LeaderStub.reference(project)),
                                StackChangeList::getChangesList)
                : removeOnly(removed);
        Session session = projects.session();
        if (!options.volumes()) {
            StackChanges.printWarnings(changes, session);
        }
        StackChanges.progressLines(changes).forEach(session.out()::println);
        session.out().flush();
        ProjectServices.warnAboutOrphans(options.orphans() ? List.of() : orphans, session);
        selected.get(false).stream()
                .filter(service -> !orphans.contains(service))
                .forEach(service -> session.err()
                        .println("Keeping service " + Names.of(service) + ", whose profile is not active"));
        volumes.get(false)
                .forEach(
                        volume -> session.err()
                                .println(
                                        "Keeping volume " + Names.of(volume)
                                                + ", which no selected service of the Compose files mounts, or another service mounts"));
        session.err().flush();
        new ServiceWaiter(control(), projects.clock(), Optional.empty()).awaitRemoved(changes, session);
        if (options.volumes()) {
            removeAnonymousVolumes(removed, self);
            return Outcome.each(volumes.get(true), volume -> removeVolume(volume, removed, self));
        }
        return changes.isEmpty() ? Outcome.text("Nothing found in project " + project) : Outcome.done();
    }

    /** The node keeps the anonymous volumes of removed services as old copies. */
    private void removeAnonymousVolumes(List<Service> removed, Node self) {
        Set<String> ids = removed.stream().map(Service::getId).collect(Collectors.toSet());
        if (self.getDescription().getKeptVolumesList().stream()
                .anyMatch(volume -> ids.contains(volume.getServiceId()))) {
            control().volumes().oldCopies().stream()
                    .filter(copy -> ids.contains(copy.getVolume().getServiceId())
                            && !copy.getVolume().getNamed())
                    .forEach(copy -> control().volumes().removeOldCopy(copy.getId()));
        }
    }

    private Control control() {
        return projects.control();
    }

    private List<StackChange> removeOnly(List<Service> services) throws InterruptedException {
        List<StackChange> changes = new ArrayList<>();
        for (Service service : services) {
            control().services().remove(service.getId());
            changes.add(
                    removal("service", Names.of(service)).setId(service.getId()).build());
        }
        // A network is in use until its tasks have ended.
        new ServiceWaiter(control(), projects.clock(), Optional.empty()).awaitRemoved(changes, projects.session());
        file.ifPresent(named -> {
            changes.addAll(removeUnused(
                    "secret",
                    named.secrets(),
                    SecretSpec::getAnnotations,
                    name -> control().secrets().get(name).getSpec(),
                    control().secrets()::remove));
            changes.addAll(removeUnused(
                    "config",
                    named.configs(),
                    ConfigSpec::getAnnotations,
                    name -> control().configs().get(name).getSpec(),
                    control().configs()::remove));
            changes.addAll(removeUnused(
                    "network",
                    named.networks(),
                    NetworkSpec::getAnnotations,
                    name -> control().networks().get(name).getSpec(),
                    control().networks()::remove));
        });
        return changes;
    }

    private static <S> List<StackChange> removeUnused(
            String noun,
            Map<String, Declared<S>> declared,
            Function<S, Annotations> annotations,
            Function<String, S> lookUp,
            Consumer<String> remove) {
        List<StackChange> changes = new ArrayList<>();
        for (Declared<S> object : declared.values()) {
            String name = annotations.apply(object.spec()).getName();
            try {
                if (!object.external() && ExactNames.exists(name, lookUp.andThen(annotations))) {
                    remove.accept(name);
                    changes.add(removal(noun, name).build());
                }
            } catch (SkepException e) {
                if (!List.of(ErrorCodes.IN_USE, ErrorCodes.NOT_FOUND).contains(e.code())) {
                    throw e;
                }
            }
        }
        return changes;
    }

    private static StackChange.Builder removal(String noun, String name) {
        return StackChange.newBuilder()
                .setAction(StackChange.Action.REMOVE)
                .setNoun(noun)
                .setName(name);
    }

    private Stream<Volume> volumes() {
        return control().volumes().list().stream()
                .filter(volume -> project.equals(Stacks.nameOf(volume.getSpec().getAnnotations())));
    }

    private boolean isSelected(Volume volume, List<Service> removed) {
        String name = Names.of(volume);
        return file.map(named -> declares(named, name) && isMountedIn(named, name))
                        .orElse(true)
                || LegacyVolumes.isUndeclared(volume)
                        && removed.stream().anyMatch(service -> hasAnonymousVolume(service, name));
    }

    private static boolean declares(Project file, String volume) {
        return file.volumes().values().stream()
                .filter(declared -> !declared.external())
                .anyMatch(declared -> declared.spec().getAnnotations().getName().equals(volume));
    }

    private static boolean hasAnonymousVolume(Service service, String volume) {
        return mounts(service.getSpec())
                .filter(mount -> mount.getSource().equals(volume))
                .anyMatch(mount -> LegacyVolumes.name(Names.of(service), mount).equals(volume));
    }

    private static boolean isMountedIn(Project file, String volume) {
        return file.services().values().stream()
                .flatMap(service -> mounts(service.spec()))
                .anyMatch(mount -> mount.getSource().equals(volume));
    }

    private static boolean isMounted(Volume volume, List<Service> services) {
        return services.stream()
                .map(Service::getSpec)
                .flatMap(ProjectRemover::mounts)
                .anyMatch(mount -> mount.getSource().equals(Names.of(volume)));
    }

    private static Stream<Mount> mounts(ServiceSpec service) {
        return service.getTask().getContainer().getMountsList().stream();
    }

    private void requireLocal(Volume volume, Node self) {
        for (VolumeLocation copy : volume.getLocationsList()) {
            if (!copy.getNodeId().equals(self.getId())) {
                String name = Names.of(volume);
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "cannot remove the volumes of " + project + ": volume " + name + " has data on node "
                                + VolumeLocations.nodeName(copy),
                        "omit --volumes, and then run \"volume rm " + name + "\", which lists the data");
            }
        }
    }

    private Outcome removeVolume(Volume volume, List<Service> removed, Node self) {
        String name = Names.of(volume);
        if (!volume.getSpec().getAnnotations().containsLabels(ContainerLabels.PROJECT) && !isMounted(volume, removed)) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "cannot remove volume " + name + ": it may have the data of a stack, because it lacks the label "
                            + ContainerLabels.PROJECT + ", and no service of the project mounted it",
                    "run \"volume rm " + name + "\", which lists the data");
        }
        // Removing a volume reports each node that may still have its data. Warn only about this node, because a
        // project's volumes have data only on the node that runs the project.
        Predicate<String> mentionsThisNode = Pattern.compile(
                        "(?<![\\w.-])" + Pattern.quote(self.getDescription().getHostname()) + "(?![\\w-])")
                .asPredicate();
        RemoveVolumeRequest.Builder request = VolumeRemover.onlyListedCopies(volume);
        request.getListedBuilder().addNodeIds(self.getId());
        new VolumeRemover(control(), projects.session()).remove(request, mentionsThisNode);
        return Outcome.text("Removing volume " + name);
    }
}
