package org.skep.plugin.host;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.access.PluginChangeListener;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.authz.StackView;
import org.skep.control.server.service.CheckedUpdateWriter;
import org.skep.control.server.service.JobRuns;
import org.skep.control.server.service.ManagedScaling;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Meta;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.extension.PluginWrite;
import org.skep.protocol.revision.Requester;
import org.skep.store.Capacity;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Validates the transaction of a plug-in, and applies it in one transaction of the store. */
public record PluginCommitter(ManagerStore store, ServiceWriter services, PluginChangeListener listener)
        implements Committer {

    private static final int MAX_TEXT_LENGTH = 500;

    private record ServiceChange(String service, String description) {}

    @Override
    public void commit(PluginTransaction transaction, Runnable precondition) {
        List<ServiceChange> changes = store.updateWithoutCapacityCheck(tx -> {
            precondition.run();
            checkVersions(StackView.visiblePart(tx), transaction);
            Capacity before = tx.capacity();
            writeResources(tx, transaction);
            writeEvents(tx, transaction);
            if (usesReserve(tx, transaction.getOwner())) {
                before = tx.capacity();
            }
            List<ServiceChange> written = writeServices(tx, transaction);
            tx.capacity().checkChangeFrom(before);
            return written;
        });
        changes.forEach(change -> listener.serviceChanged(
                transaction.getOwner(), transaction.getBy().getUser(), change.service(), change.description()));
    }

    /**
     * Whether the plug-in's resources may exceed the managers' capacity. Controllers have a small reserve, so that they
     * can still report that the managers are full. The commands of users have none.
     */
    private static boolean usesReserve(View view, String owner) {
        Capacity capacity = view.capacity();
        return capacity.used() > capacity.limit()
                && CallAuthorization.current().isEmpty()
                && ResourceQuota.of(view, owner).isWithinReserve();
    }

    private static void checkVersions(View view, PluginTransaction transaction) {
        transaction
                .getResourceVersionsMap()
                .forEach((id, version) -> checkVersion(
                        "resource", id, version, view.pluginResources().get(id).map(PluginResource::getMeta)));
        // A service that did not exist may be identified by its name.
        transaction
                .getServiceVersionsMap()
                .forEach((key, version) -> checkVersion(
                        "service",
                        key,
                        version,
                        view.services()
                                .get(key)
                                .or(() -> view.services().named(key))
                                .map(Service::getMeta)));
        transaction
                .getNodeVersionsMap()
                .forEach((id, version) ->
                        checkVersion("node", id, version, view.nodes().get(id).map(Node::getMeta)));
    }

    private static void checkVersion(String noun, String key, long expected, Optional<Meta> meta) {
        if (meta.map(present -> present.getVersion().getIndex()).orElse(0L) != expected) {
            throw ControlErrors.outOfSequence(noun, ErrorValues.sanitize(key));
        }
    }

    private static void writeResources(Transaction tx, PluginTransaction transaction) {
        String owner = transaction.getOwner();
        Optional<ResourceQuota> before = transaction.getWritesList().stream().anyMatch(PluginWrite::hasPut)
                ? Optional.of(ResourceQuota.of(tx, owner))
                : Optional.empty();
        for (PluginWrite write : transaction.getWritesList()) {
            if (write.hasPut()) {
                checkOwner(owner, write.getPut());
                ResourceQuota.checkSize(write.getPut());
                put(tx, write.getPut());
            } else if (write.hasDelete()) {
                tx.pluginResources().get(write.getDelete()).ifPresent(resource -> checkOwner(owner, resource));
                tx.delete(Kind.PLUGIN_RESOURCE, write.getDelete());
            }
        }
        before.ifPresent(used -> ResourceQuota.of(tx, owner).checkGrowthFrom(used, owner));
    }

    private static void checkOwner(String owner, PluginResource resource) {
        if (!resource.getOwner().equals(owner)
                || !resource.getId().equals(PluginResources.id(owner, resource.getKind(), resource.getName()))
                || PluginResources.isReserved(resource)) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "plugin " + owner + " cannot change the resource " + ErrorValues.sanitize(resource.getId()),
                    "a plugin can change only its own resources");
        }
    }

    /** Creates or replaces a resource. */
    static void put(Transaction tx, PluginResource resource) {
        tx.pluginResources()
                .get(resource.getId())
                .ifPresentOrElse(
                        stored -> tx.update(
                                resource.toBuilder().setMeta(stored.getMeta()).build()),
                        () -> tx.create(resource));
    }

    private static void writeEvents(Transaction tx, PluginTransaction transaction) {
        PluginResource.Builder events =
                PluginResources.newBuilder(transaction.getOwner(), PluginResources.EVENTS, "last");
        transaction.getWritesList().stream()
                .filter(PluginWrite::hasEvent)
                .forEach(write -> events.addEvents(write.getEvent()));
        if (events.getEventsCount() == 0) {
            return;
        }
        PluginResource resource = events.build();
        if (resource.getSerializedSize() > ResourceQuota.MAX_RESOURCE_BYTES) {
            throw SkepException.user(
                    ResourceQuota.EXCEEDED,
                    "the events of plugin " + transaction.getOwner() + " have " + resource.getSerializedSize()
                            + " bytes",
                    "at most " + ResourceQuota.MAX_RESOURCE_BYTES + " in one transaction");
        }
        // The store ignores an update that changes nothing, but equal events must be reported again.
        tx.delete(Kind.PLUGIN_RESOURCE, resource.getId());
        tx.create(resource);
    }

    private List<ServiceChange> writeServices(Transaction tx, PluginTransaction transaction) {
        Requester by = transaction.getBy().toBuilder()
                .setPlugin(transaction.getOwner())
                .build();
        Instant now = services.clock().instant();
        List<ServiceChange> changes = new ArrayList<>();
        for (PluginWrite write : transaction.getWritesList()) {
            switch (write.getWriteCase()) {
                case SET_LABEL -> {
                    PluginWrite.SetLabel label = write.getSetLabel();
                    String description =
                            (label.hasValue() ? "set label " : "remove label ") + ErrorValues.sanitize(label.getKey());
                    change(tx, label.getServiceId(), description, changes, service -> setLabel(tx, service, label, by));
                }
                case SET_IMAGE_DIGEST -> {
                    PluginWrite.SetImageDigest image = write.getSetImageDigest();
                    change(
                            tx,
                            image.getServiceId(),
                            "set the image digest " + ErrorValues.sanitize(image.getDigest()),
                            changes,
                            service -> setImageDigest(tx, service, image.getDigest(), by));
                }
                case SCALE -> {
                    PluginWrite.Scale scale = write.getScale();
                    change(
                            tx,
                            scale.getServiceId(),
                            "scale to " + scale.getReplicas(),
                            changes,
                            service -> ManagedScaling.scale(tx, service, scale.getReplicas(), scale.getOptionLabel()));
                }
                case START_RUN -> {
                    PluginWrite.StartRun start = write.getStartRun();
                    change(
                            tx,
                            start.getServiceId(),
                            "start a run",
                            changes,
                            job -> JobRuns.start(tx, job, printable(start.getTrigger()), now));
                }
                case STOP_RUN -> {
                    PluginWrite.StopRun stop = write.getStopRun();
                    change(
                            tx,
                            stop.getServiceId(),
                            "stop run " + stop.getNumber(),
                            changes,
                            job -> JobRuns.stop(
                                    tx, job, stop.getNumber(), stop.getFailed(), printable(stop.getReason()), now));
                }
                case DECIDE_UPDATE -> decide(tx, write.getDecideUpdate(), changes);
                case PUT, DELETE, EVENT -> {}
                case WRITE_NOT_SET ->
                    throw ControlErrors.notSupported(
                            "a change of plugin " + transaction.getOwner(), "upgrade all managers first");
            }
        }
        return changes;
    }

    /** Reads the service for each write, because an earlier write of the transaction may have changed the service. */
    private static void change(
            Transaction tx, String id, String description, List<ServiceChange> changes, Consumer<Service> write) {
        Service before = tx.services().get(id).orElseThrow(() -> ControlErrors.notFound("service", id));
        write.accept(before);
        if (!tx.services().get(id).orElseThrow().equals(before)) {
            changes.add(new ServiceChange(Names.of(before), description));
        }
    }

    private static void decide(Transaction tx, PluginWrite.DecideUpdate decision, List<ServiceChange> changes) {
        String id = decision.getServiceId();
        if (decision.hasPass()) {
            // Not audited: each step of an update passes each check.
            change(tx, id, "", new ArrayList<>(), service -> CheckedUpdateWriter.pass(tx, service, decision.getPass()));
        } else if (decision.hasFail()) {
            change(
                    tx,
                    id,
                    "fail the update",
                    changes,
                    service -> CheckedUpdateWriter.fail(tx, service, printable(decision.getFail())));
        } else {
            change(tx, id, "promote the canaries", changes, service -> CheckedUpdateWriter.promote(tx, service));
        }
    }

    private void setLabel(Transaction tx, Service service, PluginWrite.SetLabel label, Requester by) {
        ServiceSpec.Builder changed = service.getSpec().toBuilder();
        if (label.hasValue()) {
            changed.getAnnotationsBuilder().putLabels(label.getKey(), label.getValue());
        } else {
            changed.getAnnotationsBuilder().removeLabels(label.getKey());
        }
        update(tx, service, changed.build(), by);
    }

    private void setImageDigest(Transaction tx, Service service, String digest, Requester by) {
        if (!digest.matches("[a-z0-9]+:[0-9a-f]{32,128}")) {
            throw SkepException.user("IMAGE_INVALID", "invalid digest " + ErrorValues.sanitize(digest), "");
        }
        ServiceSpec.Builder changed = service.getSpec().toBuilder();
        String tag = changed.getTask().getContainer().getImage().replaceFirst("@.*", "");
        changed.getTaskBuilder().getContainerBuilder().setImage(tag + "@" + digest);
        update(tx, service, changed.build(), by);
    }

    private void update(Transaction tx, Service service, ServiceSpec spec, Requester by) {
        if (spec.equals(service.getSpec())) {
            return;
        }
        ServiceValidator.check(spec);
        services.check(service.getId(), service.getSpec(), spec, tx);
        if (ServiceValidator.isJob(spec)) {
            // An update would run the job again.
            ServiceWriter.replace(tx, service, spec, by);
        } else {
            services.update(tx, service, spec, by);
        }
    }

    /** Limits text that is stored in a service and printed in tables. */
    private static String printable(String text) {
        return text.substring(0, Math.min(MAX_TEXT_LENGTH, text.length())).replaceAll("\\p{Cc}", " ");
    }
}
