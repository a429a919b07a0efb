package org.skep.control.server.authz;

import com.google.protobuf.Message;
import java.util.Optional;
import org.skep.control.access.Principal;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.revision.Revision;
import org.skep.store.Capacity;
import org.skep.store.Kind;
import org.skep.store.Table;
import org.skep.store.TaskTable;
import org.skep.store.Transaction;

/**
 * Wraps the transaction of a user who lacks the host access permission. The wrapper checks the objects that are written
 * instead of the request, so one rule covers updates, rollbacks, stacks, and new versions of secrets and configs.
 */
public record OperatorTransaction(Transaction tx, Principal caller) implements Transaction {

    @Override
    public void create(Message object) {
        HostAccessPolicy policy = new HostAccessPolicy(tx);
        if (object instanceof Service service) {
            policy.checkService(caller, Service.getDefaultInstance(), service);
        } else if (object instanceof Volume volume && policy.restrictsOperators()) {
            HostAccessPolicy.checkVolume(
                    caller, Names.of(volume), volume.getSpec().getDriver());
            policy.checkVolumeUse(caller, Names.of(volume));
        } else if (object instanceof Network network && policy.restrictsOperators()) {
            HostAccessPolicy.checkNetwork(
                    caller,
                    Names.of(network),
                    network.getSpec().getDriverConfig().getName());
        }
        tx.create(object);
    }

    @Override
    public void update(Message object) {
        HostAccessPolicy policy = new HostAccessPolicy(tx);
        if (object instanceof Service service) {
            tx.services().get(service.getId()).ifPresent(before -> policy.checkService(caller, before, service));
        } else if (object instanceof Volume volume
                && !tx.volumes().get(volume.getId()).equals(Optional.of(volume))) {
            policy.checkVolumeUse(caller, Names.of(volume));
        }
        tx.update(object);
    }

    @Override
    public void delete(Kind kind, String id) {
        tx.delete(kind, id);
    }

    @Override
    public long index() {
        return tx.index();
    }

    @Override
    public Optional<Cluster> cluster() {
        return tx.cluster();
    }

    @Override
    public Table<Node> nodes() {
        return tx.nodes();
    }

    @Override
    public Table<Service> services() {
        return tx.services();
    }

    @Override
    public TaskTable tasks() {
        return tx.tasks();
    }

    @Override
    public Table<Network> networks() {
        return tx.networks();
    }

    @Override
    public Table<Volume> volumes() {
        return tx.volumes();
    }

    @Override
    public Table<Secret> secrets() {
        return tx.secrets();
    }

    @Override
    public Table<Config> configs() {
        return tx.configs();
    }

    @Override
    public Table<Revision> revisions() {
        return tx.revisions();
    }

    @Override
    public Table<PluginResource> pluginResources() {
        return tx.pluginResources();
    }

    @Override
    public Capacity capacity() {
        return tx.capacity();
    }
}
