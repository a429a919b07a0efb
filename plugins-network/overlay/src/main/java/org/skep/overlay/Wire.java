package org.skep.overlay;

import java.time.Duration;
import java.util.Optional;

/** What passes from this host to others on one network of the swarm. */
interface Wire {

    /**
     * Asks the name server of a host there, over UDP as most tasks' packets.
     *
     * @param size of the packet with the question
     * @return empty if no answer comes in time
     */
    Optional<Answer> ask(Ipv4 host, int size);

    /** Whether the host takes or refuses connections there. */
    boolean hearsTcp(Ipv4 host);

    /** Whether a host answers pings on the overlay network. */
    boolean pings(Ipv4 host);

    /** Whether a host answers pings at its real address. */
    boolean pingsDirectly(Ipv4 host);

    /** @param names whether the host knows the names of the swarm */
    record Answer(Duration roundTrip, boolean names) {}
}
