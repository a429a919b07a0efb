package org.skep.control.server.service;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.authz.StackView;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReferenceResolver;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.network.NetworkAttachmentValidator;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.PublishedPorts;
import org.skep.store.View;

/** Resolves a service's references to other objects, and checks its ports against other services. */
public final class ServiceResolver {

    private ServiceResolver() {}

    /**
     * Returns the specification with networks referenced by ID, and secrets and configs by version.
     *
     * @param before the previous specification; secrets and configs that are already referenced there keep their
     *     version
     * @throws SkepException {@code NOT_FOUND}, {@code AMBIGUOUS}, {@code INVALID_NETWORK} or {@code INVALID_FILE}
     */
    public static ServiceSpec resolve(ServiceSpec spec, ServiceSpec before, View state) {
        View view = StackView.visiblePart(state);
        List<NetworkAttachmentConfig> attachments =
                spec.getTask().getNetworksCount() > 0 ? spec.getTask().getNetworksList() : spec.getNetworksList();
        ServiceSpec.Builder resolved = spec.toBuilder().clearNetworks();
        resolved.getTaskBuilder().clearNetworks();
        ContainerSpec container = spec.getTask().getContainer();
        resolved.getTaskBuilder()
                .setContainer(ContentReferenceResolver.resolve(
                        container, before.getTask().getContainer(), view));
        Set<String> seen = new HashSet<>();
        for (NetworkAttachmentConfig attachment : attachments) {
            Network network = ReferenceResolver.resolve("network", attachment.getTarget(), view.networks(), Names::of);
            if (!seen.add(network.getId())) {
                throw SkepException.user("INVALID_NETWORK", "network " + Names.of(network) + " is given twice", "");
            }
            NetworkAttachmentValidator.check(attachment, network, spec);
            resolved.getTaskBuilder().addNetworks(attachment.toBuilder().setTarget(network.getId()));
        }
        return resolved.build();
    }

    /**
     * Fails if a reference would match only as the prefix of an ID. Files name their objects, and a short name is
     * easily such a prefix.
     */
    public static void requireExactNames(ServiceSpec spec, View state) {
        View view = StackView.visiblePart(state);
        spec.getTask()
                .getNetworksList()
                .forEach(attachment ->
                        ReferenceResolver.exact("network", attachment.getTarget(), view.networks(), Names::of));
        for (ContentKind<?> kind : ContentKind.ALL) {
            kind.references(spec)
                    .forEach(use -> ReferenceResolver.exact(
                            kind.noun(),
                            use.name(),
                            new ContentReader<>(kind, view).firstVersions(),
                            StoredContent::name));
        }
    }

    /**
     * Checks that no other service publishes the same ports.
     *
     * @param id the service ID; empty for a new service
     */
    static void check(String id, ServiceSpec before, ServiceSpec spec, View view) {
        checkPorts(id, spec, view);
        List<PortConfig> added = new ArrayList<>(spec.getEndpoint().getPortsList());
        added.removeAll(new HashSet<>(before.getEndpoint().getPortsList()));
        if (!added.isEmpty()) {
            checkReservedPorts(spec.getAnnotations(), added, view);
        }
    }

    /** A stack may move a port between its services, because the stack's rollback moves the port back. */
    private static void checkReservedPorts(Annotations owner, List<PortConfig> added, View view) {
        String stack = Stacks.nameOf(owner);
        List<Service> earlier = SpecsInUse.awaitingRollback(view, new Dependents(view).publishing(added))
                .filter(spec -> !spec.getAnnotations().getName().equals(owner.getName())
                        && (stack.isEmpty() || !stack.equals(Stacks.nameOf(spec.getAnnotations()))))
                .map(spec -> Service.newBuilder().setSpec(spec).build())
                .toList();
        PublishedPorts.conflict(owner.getName(), added, earlier).ifPresent(conflict -> {
            throw SkepException.state(
                    "PORT_CONFLICT",
                    "port " + conflict.port() + " is reserved for a rollback of service " + Names.of(conflict.owner()),
                    "the port is free when the update, and the release of its stack, have succeeded");
        });
    }

    private static void checkPorts(String id, ServiceSpec spec, View view) {
        List<PortConfig> ports = spec.getEndpoint().getPortsList();
        PublishedPorts.conflict(id, ports, new Dependents(view).publishing(ports))
                .ifPresent(conflict -> {
                    Service owner = conflict.owner();
                    throw SkepException.state(
                            "PORT_CONFLICT",
                            "port " + conflict.port() + " is already in use by service " + Names.of(owner) + " ("
                                    + owner.getId() + ") as "
                                    + conflict.mode().name().toLowerCase(Locale.ROOT) + " port",
                            "");
                });
    }
}
