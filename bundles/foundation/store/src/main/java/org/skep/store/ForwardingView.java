package org.skep.store;

import java.util.Optional;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.revision.Revision;

/** A view that returns the objects of another view. */
public interface ForwardingView extends View {

    View delegate();

    @Override
    default Position position() {
        return delegate().position();
    }

    @Override
    default long index() {
        return delegate().index();
    }

    @Override
    default Optional<Cluster> cluster() {
        return delegate().cluster();
    }

    @Override
    default Table<Node> nodes() {
        return delegate().nodes();
    }

    @Override
    default Table<Service> services() {
        return delegate().services();
    }

    @Override
    default TaskTable tasks() {
        return delegate().tasks();
    }

    @Override
    default Table<Network> networks() {
        return delegate().networks();
    }

    @Override
    default Table<Volume> volumes() {
        return delegate().volumes();
    }

    @Override
    default Table<Secret> secrets() {
        return delegate().secrets();
    }

    @Override
    default Table<Config> configs() {
        return delegate().configs();
    }

    @Override
    default Table<Revision> revisions() {
        return delegate().revisions();
    }

    @Override
    default Table<PluginResource> pluginResources() {
        return delegate().pluginResources();
    }

    @Override
    default Capacity capacity() {
        return delegate().capacity();
    }
}
