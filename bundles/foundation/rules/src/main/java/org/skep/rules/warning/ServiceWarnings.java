package org.skep.rules.warning;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.NetworkOptions;
import org.skep.api.network.PredefinedNetworks;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Constraint;
import org.skep.rules.Dependents;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.SecondWriters;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** The warnings about the networks and the data of a service that was created or changed. */
public record ServiceWarnings(View view) {

    public Stream<String> of(Service service) {
        ServiceSpec spec = service.getSpec();
        return Stream.of(
                        networks(spec)
                                .flatMap(network -> NetworkDescriptions.portWarning(network.getSpec(), spec).stream()),
                        localNetworks(service).stream(),
                        severalWriters(service),
                        SecondWriters.describeWait(view, service).stream(),
                        new OldCopies(view).describeScaleDown(service).stream(),
                        networks(spec).flatMap(network -> sharedNames(spec, network)))
                .flatMap(warnings -> warnings)
                .distinct();
    }

    /** The user has asked for these settings, so they only cause a warning, at the change that sets them. */
    private Stream<String> severalWriters(Service service) {
        List<String> known = service.hasPreviousSpec()
                ? severalWriters(service, service.getPreviousSpec()).toList()
                : List.of();
        return severalWriters(service, service.getSpec()).filter(warning -> !known.contains(warning));
    }

    private Stream<String> severalWriters(Service service, ServiceSpec spec) {
        Task task = VolumeUse.sampleTask(service, 1).toBuilder()
                .setSpec(spec.getTask())
                .build();
        boolean overlaps = ServiceDefaults.startsFirst(spec.getUpdate(), spec) || CheckedUpdates.canaries(spec) > 0;
        boolean sharesNodes = spec.getReplicated().getReplicas() > 1
                && spec.getTask().getPlacement().getMaxReplicas() != 1;
        return new Sources(view)
                .of(task).stream()
                        .filter(source -> source.kind().isLocal()
                                && !source.mount().getReadonly()
                                && !source.volume().getSharedWriters())
                        .flatMap(source -> Stream.of(
                                        sharesNodes && !VolumeUse.isTemplate(source.mount())
                                                ? "the replicas on one node"
                                                : "",
                                        overlaps ? "in an update, the old and the new task" : "")
                                .filter(writers -> !writers.isEmpty())
                                .map(writers -> "service " + name(spec) + ": " + writers + " write to " + source
                                        + " at the same time, which damages a database"));
    }

    /** Warns only if the latest change has attached a network or given the service several tasks. */
    private Optional<String> localNetworks(Service service) {
        ServiceSpec spec = service.getSpec();
        ServiceSpec previous = service.getPreviousSpec();
        if (!hasSeveralTasks(spec)
                || hasSeveralTasks(previous)
                        && networks(previous)
                                .toList()
                                .containsAll(networks(spec).toList())) {
            return Optional.empty();
        }
        String names = networks(spec)
                .filter(network -> !network.getSpansSwarm()
                        && !NetworkDescriptions.of(network).options().containsKey(NetworkOptions.CONFIG_FROM)
                        && !network.getSpec().getAnnotations().containsLabels(PredefinedNetworks.LABEL))
                .map(Names::of)
                .sorted()
                .collect(Collectors.joining(", "));
        return Optional.of("network " + names
                        + " does not span hosts: only tasks on the same host can reach each other on it")
                .filter(_ -> !names.isEmpty() && mayUseSeveralNodes(spec));
    }

    private boolean mayUseSeveralNodes(ServiceSpec spec) {
        List<Constraint> constraints =
                Constraint.parseAll(spec.getTask().getPlacement().getConstraintsList());
        return view.nodes().all().stream()
                        .filter(node -> Constraint.allMet(constraints, node))
                        .limit(2)
                        .count()
                > 1;
    }

    /** An alias, such as a {@code container_name}, can also name another service on the network. */
    private Stream<String> sharedNames(ServiceSpec spec, Network network) {
        List<String> own = dnsNames(spec, network).toList();
        return new Dependents(view)
                .services(Dependents.Target.of(network)).stream()
                        .map(Service::getSpec)
                        .filter(other -> !name(other).equals(name(spec)))
                        .flatMap(other -> dnsNames(other, network)
                                .filter(own::contains)
                                // Stacks on one network commonly have services with the same short name.
                                .filter(shared -> !(isShortName(spec, shared) && isShortName(other, shared)))
                                .map(shared -> "the name " + shared + " resolves to both "
                                        + Stream.of(name(spec), name(other))
                                                .sorted()
                                                .collect(Collectors.joining(" and "))));
    }

    private static Stream<String> dnsNames(ServiceSpec spec, Network network) {
        return spec.getTask().getNetworksList().stream()
                .filter(attachment -> attachment.getTarget().equals(network.getId()))
                .flatMap(attachment -> Stream.concat(Stream.of(name(spec)), attachment.getAliasesList().stream()))
                .map(name -> name.toLowerCase(Locale.ROOT));
    }

    private static boolean isShortName(ServiceSpec spec, String dnsName) {
        return name(spec).toLowerCase(Locale.ROOT).endsWith("_" + dnsName);
    }

    private Stream<Network> networks(ServiceSpec spec) {
        return spec.getTask().getNetworksList().stream()
                .flatMap(attachment -> view.networks().get(attachment.getTarget()).stream());
    }

    private static boolean hasSeveralTasks(ServiceSpec spec) {
        return spec.hasGlobal() || spec.getReplicated().getReplicas() > 1;
    }

    private static String name(ServiceSpec spec) {
        return spec.getAnnotations().getName();
    }
}
