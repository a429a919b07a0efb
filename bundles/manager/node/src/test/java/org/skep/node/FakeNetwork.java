package org.skep.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.skep.daemon.Endpoint;
import org.skep.node.address.HostNetworkInfo;

/** A host whose interfaces and DNS names are set by the test. */
public final class FakeNetwork implements HostNetworkInfo {

    private final Set<String> down = new HashSet<>();
    private final Map<String, String> names = new HashMap<>();
    private final List<Interface> interfaces = new CopyOnWriteArrayList<>();
    private String sourceAddress;

    public FakeNetwork() {
        add("lo", "127.0.0.1", "::1");
    }

    public FakeNetwork add(String name, String... addresses) {
        interfaces.add(new Interface(
                name,
                name.equals("lo"),
                !down.contains(name),
                Stream.of(addresses).map(FakeNetwork::address).toList()));
        return this;
    }

    public FakeNetwork remove(String name) {
        interfaces.removeIf(known -> known.name().equals(name));
        return this;
    }

    /** Marks an interface as down. Call this before adding the interface. */
    public FakeNetwork down(String name) {
        down.add(name);
        return this;
    }

    public FakeNetwork name(String name, String address) {
        names.put(name, address);
        return this;
    }

    public FakeNetwork sourceAddress(String address) {
        sourceAddress = address;
        return this;
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public List<Interface> interfaces() {
        return List.copyOf(interfaces);
    }

    @Override
    public List<InetAddress> resolve(String name) throws UnknownHostException {
        if (!names.containsKey(name)) {
            throw new UnknownHostException(name);
        }
        return List.of(address(names.get(name)));
    }

    @Override
    public Optional<InetAddress> sourceAddressFor(Endpoint remote) {
        return Optional.ofNullable(sourceAddress).map(FakeNetwork::address);
    }
}
