package org.skep.rules;

import java.util.Optional;
import org.skep.protocol.Network;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds the ingress network without reading the other networks. */
public final class IngressNetworks {

    private static final TableIndex<Network> INDEX =
            TableIndex.matching(network -> network.getSpec().getIngress());

    private IngressNetworks() {}

    /** A swarm has at most one ingress network. */
    public static Optional<Network> find(View view) {
        return view.networks().by(INDEX).stream().findFirst();
    }
}
