package org.skep.rules;

import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.network.NetworkOptions;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds networks by their VXLAN ID. */
public record VxlanIds(View view) {

    public static final int MAX = (1 << 24) - 1;

    /** A network has no driver state until it is allocated. */
    private static final TableIndex<Network> INDEX = TableIndex.of(network -> of(
            network.hasDriverState()
                    ? network.getDriverState()
                    : network.getSpec().getDriverConfig())
            .map(String::valueOf)
            .stream());

    /** Returns the ID that the nodes use, which is the first in the option's list; empty if that ID is not valid. */
    public static Optional<Integer> of(Driver driver) {
        return Optional.of(
                        driver.getOptionsOrDefault(NetworkOptions.VXLAN_ID, "").split(",", 2)[0])
                .filter(id -> id.matches("[0-9]{1,8}"))
                .map(Integer::valueOf)
                .filter(id -> id <= MAX);
    }

    /** Returns the networks that have or request the ID. */
    public Stream<Network> networks(int id) {
        return view.networks().by(INDEX).get(Integer.toString(id));
    }

    /** Returns 0 if no network has an ID. */
    public int highest() {
        return view.networks().by(INDEX).keys().stream()
                .mapToInt(Integer::parseInt)
                .max()
                .orElse(0);
    }
}
