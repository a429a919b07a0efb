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

/** The state at one log index. A view is immutable, cheap to keep and thread-safe. */
public interface View {

    /** Index of the last log entry this view contains. */
    long index();

    Position position();

    /** The swarm's one cluster object, absent before {@code swarm init}. */
    Optional<Cluster> cluster();

    Table<Node> nodes();

    Table<Service> services();

    TaskTable tasks();

    Table<Network> networks();

    Table<Volume> volumes();

    Table<Secret> secrets();

    Table<Config> configs();

    /** The revision history of services and stacks. */
    Table<Revision> revisions();

    /** The objects that plug-ins own. An ID has the form {@code OWNER/KIND/NAME}. */
    Table<PluginResource> pluginResources();

    /** How much memory this state needs, and how much the managers have. Does not read all objects. */
    Capacity capacity();
}
