package org.skep.overlay;

import java.io.Closeable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.Sandboxes;

/** A fake host and engine that simulates interfaces and records the commands that it runs. */
public final class FakeMachine implements HostSystem, BridgeNetworks, ContainerMonitor, Sandboxes {

    private static final Pattern ADDED = Pattern.compile("link add (\\S+) ");
    private static final Pattern CHAIN = Pattern.compile("chain (?:ip6? skep )?(\\w+)");
    private static final Pattern PEER = Pattern.compile("peer (\\S+) endpoint \\S+ allowed-ips (\\S+)");
    private static final Pattern REMOVED = Pattern.compile("peer (\\S+) remove");

    final List<String> told = new ArrayList<>();
    public final Set<String> absent = new HashSet<>();

    /** Prefixes of the commands that fail. */
    public final Set<String> failingCommands = new HashSet<>();

    /** The error of a command, by a text that the command's input contains. */
    public final Map<String, String> errorsByInput = new HashMap<>();

    /** The iptables table "raw", as {@code iptables -S} lists the table. */
    public final List<String> raw = new ArrayList<>();

    final AtomicInteger listCalls = new AtomicInteger();
    volatile CompletableFuture<Void> engineResponds = CompletableFuture.completedFuture(null);

    /** The driver updates its rules while it waits for the engine. */
    public Runnable whileEngineCreates = () -> {};

    public boolean bridgeFilter = true;

    /** The IDs of the networks that have a container connected. */
    final Set<String> networksInUse = new HashSet<>();

    /** The IDs of the networks that the engine refuses to create. */
    final Set<String> rejectedNetworks = new HashSet<>();

    private final Map<String, Integer> links = new HashMap<>();
    private final Map<String, Bridge> bridges = new HashMap<>();
    private final Map<String, String> outputs = new HashMap<>();
    private final Map<String, StandaloneContainer> containers = new HashMap<>();
    /** Routing rules and routes, as {@code ip} lists them, by its flag for the address family. */
    private final Map<String, Set<String>> routing = Map.of("-4", new LinkedHashSet<>(), "-6", new LinkedHashSet<>());

    public final Map<Path, String> settings = new HashMap<>();

    /** By container name. */
    public final Map<String, Sandbox> sandboxes = new ConcurrentHashMap<>();

    private Runnable listener = () -> {};
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final Set<String> chains = new HashSet<>();
    private int number;
    private boolean table;
    private boolean ipv6Table;

    /** Public keys by private key. */
    private final Map<String, String> keys = new HashMap<>();

    private String linkKey = "(none)";
    public final Map<String, String> peers = new TreeMap<>();

    /** The rules as {@code iptables -S} lists them. */
    public final Set<String> filter = new LinkedHashSet<>();

    /** Returns the commands that were run since the last call. */
    public synchronized String takeCommands() {
        String all = String.join("", told);
        told.clear();
        return all;
    }

    /** Sets the output of a command. */
    public synchronized void setOutput(String words, String output) {
        outputs.put(words, output);
    }

    /** Simulates {@code nft flush ruleset}. */
    synchronized void flush() {
        table = false;
    }

    @Override
    public synchronized Optional<Path> findProgram(String name) {
        return absent.contains(name) ? Optional.empty() : Optional.of(Path.of("/bin", name));
    }

    @Override
    public synchronized String run(String input, String... command) {
        if (absent.contains(command[0])) {
            throw SkepException.external(COMMAND_FAILED, command[0] + ": not found", "", null);
        }
        String words = String.join(" ", command);
        errorsByInput.forEach((text, error) -> {
            if (input.contains(text)) {
                throw SkepException.external(COMMAND_FAILED, command[0] + ": " + error, "", null);
            }
        });
        for (String failing : failingCommands) {
            int position = ("\n" + (input.isEmpty() ? words : input)).indexOf("\n" + failing);
            if (position > 0) {
                // The earlier lines of a batch take effect.
                run(input.substring(0, position), command);
            }
            if (position >= 0) {
                throw SkepException.external(COMMAND_FAILED, command[0] + ": not permitted", "", null);
            }
        }
        told.add(input.isEmpty() ? words + "\n" : input);
        if (command[0].equals("nft")) {
            CHAIN.matcher(input).results().forEach(chain -> chains.add(chain.group(1)));
        }
        Matcher added = ADDED.matcher(input);
        while (added.find()) {
            links.put(added.group(1), ++number);
        }
        if (words.startsWith("ip link add ") || words.startsWith("setsid wireguard-go ")) {
            links.put(HostSystem.WIREGUARD_LINK, ++number);
            linkKey = "(none)";
            peers.clear();
        }
        if (words.startsWith("wg set ")) {
            set(input, words);
        }
        if (words.startsWith("ip link del ")) {
            links.remove(command[3]);
        }
        if (words.matches("ip -[46] -batch -")) {
            return route(routing.get(command[1]), input);
        }
        if (words.startsWith("nft -c ")) {
            return "";
        }
        if (words.startsWith("nft -a list table ")) {
            return outputs.getOrDefault(words, fullChains());
        }
        if (command[0].equals("nft") && input.contains("table ip6 ")) {
            ipv6Table = !input.startsWith("delete table");
        } else if (command[0].equals("nft") && !input.isEmpty()) {
            table = !input.startsWith("delete table");
        }
        if (input.startsWith("*raw")) {
            raw.removeIf(rule -> rule.startsWith("-A SKEP"));
            input.lines()
                    .map(line -> line.replace("-I PREROUTING", "-A PREROUTING"))
                    .filter(line -> line.startsWith("-A "))
                    .forEach(raw::add);
        } else if (command[0].equals("iptables-restore")) {
            filter.removeIf(rule -> rule.startsWith("-A SKEP"));
            input.lines()
                    .map(line -> line.replace("-I INPUT", "-A INPUT"))
                    .filter(line -> line.startsWith("-A "))
                    .forEach(filter::add);
        }
        return switch (words) {
            case "nft list chains ip6" -> ipv6Table ? "table ip6 skep {\n" : "";
            case "nft list chains ip" -> table ? "table ip skep {\n" : "";
            case "iptables -w -S", "iptables-save" -> String.join("\n", filter);
            case "iptables -w -t raw -S" -> String.join("\n", raw);
            case "wg pubkey" -> keys.computeIfAbsent(input, key -> key(keys.size())) + "\n";
            case "wg show skepwg public-key" -> linkKey + "\n";
            case "wg show skepwg allowed-ips" ->
                peers.entrySet().stream()
                        .map(peer -> peer.getKey() + "\t" + peer.getValue() + "\n")
                        .collect(Collectors.joining());
            default -> outputs.getOrDefault(words, "");
        };
    }

    private static String route(Set<String> listing, String commands) {
        for (String line : commands.lines().toList()) {
            if (line.startsWith("rule add ")) {
                listing.add(line.split(" ")[3] + ":\tlookup 5100");
            } else if (line.startsWith("rule del ")) {
                listing.remove(line.split(" ")[3] + ":\tlookup 5100");
            } else if (line.startsWith("route replace ")) {
                listing.add(line.substring("route replace ".length()) + " scope link");
            } else if (line.startsWith("route flush table main")) {
                listing.removeIf(route -> route.contains("proto kernel"));
            }
        }
        return commands.contains(" show") ? String.join("\n", listing) : "";
    }

    /** The IPv4 routing rules and routes, for a test to change. */
    public synchronized Set<String> routes() {
        return routing.get("-4");
    }

    /** Lists every chain that was ever written, each with more rules than any real chain has. */
    private String fullChains() {
        return chains.stream()
                .map(chain -> "\tchain " + chain + " { # handle 1\n" + "\t\taccept # handle 2\n".repeat(50))
                .collect(Collectors.joining());
    }

    /** Returns a well-formed WireGuard public key. */
    public static String key(int number) {
        return String.format("%043d=", number);
    }

    private void set(String privateKey, String words) {
        linkKey = privateKey.isEmpty() ? linkKey : keys.get(privateKey);
        Matcher added = PEER.matcher(words);
        while (added.find()) {
            peers.values().remove(added.group(2));
            peers.put(added.group(1), added.group(2));
        }
        Matcher removed = REMOVED.matcher(words);
        while (removed.find()) {
            peers.remove(removed.group(1));
        }
    }

    /** Returns the public key of the WireGuard interface. */
    public synchronized String linkKey() {
        return linkKey;
    }

    @Override
    public synchronized boolean exists(Path path) {
        if (path.startsWith("/proc/net")) {
            return !absent.contains(path.toString());
        }
        return path.startsWith("/proc/sys/net/ipv4/conf")
                ? links.containsKey(path.getFileName().toString())
                : bridgeFilter;
    }

    @Override
    public synchronized void write(Path path, String value) {
        if (failingCommands.contains(path.toString())) {
            throw SkepException.external(COMMAND_FAILED, path + ": read-only file system", "", null);
        }
        told.add(path + " = " + value + "\n");
        settings.put(path, value);
    }

    @Override
    public synchronized Optional<String> read(Path path) {
        return Optional.ofNullable(settings.get(path));
    }

    @Override
    public List<String> tasksOn(String network) {
        return sandboxes.values().stream()
                .filter(sandbox -> sandbox.endpoints().containsKey(network))
                .map(Sandbox::name)
                .toList();
    }

    @Override
    public Optional<Sandbox> sandbox(String container) {
        return Optional.ofNullable(sandboxes.get(container));
    }

    @Override
    public Set<String> proxiedPorts(Set<String> networks) {
        return Set.of();
    }

    @Override
    public synchronized Optional<Integer> interfaceIndex(String name) {
        return Optional.ofNullable(links.get(name));
    }

    @Override
    public List<String> nameServers() {
        return List.of("192.0.2.53");
    }

    @Override
    public synchronized Optional<Integer> mtu(Cidr address) {
        return absent.contains(address.hostAddress()) ? Optional.empty() : Optional.of(1500);
    }

    @Override
    public Map<String, Bridge> list() {
        listCalls.incrementAndGet();
        engineResponds.join();
        synchronized (this) {
            return Map.copyOf(bridges);
        }
    }

    @Override
    public synchronized void create(NetworkDescription network, OverlayNetwork overlay, int mtu) {
        whileEngineCreates.run();
        if (rejectedNetworks.contains(network.id())) {
            throw SkepException.external("NETWORK_REFUSED", "no bridge for " + network.id(), "", null);
        }
        if (bridges.putIfAbsent(network.id(), new Bridge(network.id(), overlay.vni())) == null) {
            links.put(overlay.bridge(), ++number);
        }
    }

    @Override
    public synchronized boolean remove(Bridge bridge) {
        if (networksInUse.contains(bridge.id())) {
            return false;
        }
        bridges.remove(bridge.id());
        links.remove("sb" + bridge.vni());
        return true;
    }

    void join(String container, String network, String address) {
        join(container, network, new Attachment(Optional.of(address), List.of("alias")));
    }

    void join(String container, String network, Attachment place) {
        synchronized (this) {
            containers.put(
                    container,
                    new StandaloneContainer(
                            container, container, "", Map.of(network, place), Map.of(), List.of(), false));
        }
        listener.run();
    }

    void leave(String container) {
        synchronized (this) {
            containers.remove(container);
        }
        listener.run();
    }

    @Override
    public synchronized List<StandaloneContainer> listStandalone(Set<String> networks) {
        return containers.values().stream()
                .filter(container -> networks.containsAll(container.networks().keySet()))
                .toList();
    }

    @Override
    public void disconnect(String containerId, String network) {
        leave(containerId);
    }

    @Override
    public synchronized Closeable watch(Runnable changed, Consumer<String> resumed, Runnable ended) {
        listener = changed;
        subscriptions.incrementAndGet();
        AtomicBoolean closed = new AtomicBoolean();
        return () -> subscriptions.addAndGet(closed.getAndSet(true) ? 0 : -1);
    }

    public int subscriptions() {
        return subscriptions.get();
    }
}
