package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.SecretReference;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Version;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.protocol.control.ServiceList;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.protocol.revision.Requester;

/**
 * Manages services. Each specification of a service is recorded as a numbered revision, with the user who requested it.
 */
public final class Services extends ObjectReader<Service> {

    public Services(LeaderStub api) {
        super(
                api,
                ControlGrpc.getListServicesMethod(),
                ServiceList::getServicesList,
                ControlGrpc.getGetServiceMethod());
    }

    /** Returns the services of one stack, sorted by name. */
    public List<Service> ofStack(String stack) {
        ListRequest request = ListRequest.newBuilder().setStack(stack).build();
        return api.list(ControlGrpc.getListServicesMethod(), request, ServiceList::getServicesList);
    }

    /** Validates the specification, resolves the network names, and stores the specification. */
    public Service create(ServiceSpec spec, Requester by) {
        return api.call(leader -> leader.createService(
                CreateServiceRequest.newBuilder().setSpec(spec).setBy(by).build()));
    }

    /**
     * Replaces the specification and keeps the old one for a rollback. An update without changes resumes a paused
     * update. Every update runs a job again.
     *
     * @param version the service version that {@code spec} was derived from
     */
    public Service update(String id, long version, ServiceSpec spec, Requester by) {
        return api.call(leader -> leader.updateService(UpdateServiceRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setBy(by)
                .build()));
    }

    /**
     * Rolls a service back to an earlier specification.
     *
     * @param revision the revision number; empty for the specification before the last update
     * @throws org.skep.api.SkepException {@code NO_PREVIOUS_SPEC} or {@code NO_SUCH_REVISION}
     */
    public Service rollback(String id, long version, OptionalLong revision, Requester by) {
        return rollback(rollbackRequest(id, version, revision, by).build(), /* dryRun= */ false);
    }

    public Service rollback(RollbackServiceRequest request, boolean dryRun) {
        return api.call(leader -> dryRun ? leader.planServiceRollback(request) : leader.rollbackService(request));
    }

    public static RollbackServiceRequest.Builder rollbackRequest(
            String id, long version, OptionalLong revision, Requester by) {
        return RollbackServiceRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setRevision(revision.orElse(0))
                .setBy(by);
    }

    /** Returns the names of the secrets that have an earlier version in the second specification. */
    public static List<String> earlierSecrets(ServiceSpec current, ServiceSpec restored) {
        // The ID of a later version is the first ID and a number.
        Comparator<String> byAge = Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());
        return restored.getTask().getContainer().getSecretsList().stream()
                .filter(old -> current.getTask().getContainer().getSecretsList().stream()
                        .anyMatch(used -> used.getSecretName().equals(old.getSecretName())
                                && byAge.compare(old.getSecretId(), used.getSecretId()) < 0))
                .map(SecretReference::getSecretName)
                .distinct()
                .toList();
    }

    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeService(reference(id)));
    }

    /** Returns the leader's warnings about a service after a change. The change has succeeded, so a failure is a warning too. */
    public List<String> warnings(Service service) {
        try {
            return api.call(leader -> leader.getServiceWarnings(LeaderStub.reference(service.getId())))
                    .getReasonsList();
        } catch (SkepException e) {
            return List.of("cannot check service " + Names.of(service) + " for warnings: " + e.getMessage());
        }
    }
}
