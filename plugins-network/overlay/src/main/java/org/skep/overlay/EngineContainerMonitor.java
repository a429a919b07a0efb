package org.skep.overlay;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.runtime.ContainerLabels;

/** Lists and watches containers through the Docker Engine's API. Not thread-safe. */
final class EngineContainerMonitor implements ContainerMonitor {

    private final DockerClient engine;
    private final EngineJson json;

    /** Caches the details that a container list omits, for as long as the endpoint exists. */
    private Map<String, Details> detailsByEndpoint = Map.of();

    private record Details(String hostname, List<String> aliases, boolean bypassesDns) {}

    EngineContainerMonitor(DockerClient engine, EngineJson json) {
        this.json = json;
        this.engine = engine;
    }

    @Override
    public List<StandaloneContainer> listStandalone(Set<String> networks) {
        Map<String, Details> currentDetails = new HashMap<>();
        List<StandaloneContainer> all = new ArrayList<>();
        for (JsonNode container : list()) {
            if (!container.path("Labels").has(ContainerLabels.TASK)) {
                standalone(container, networks, currentDetails).ifPresent(all::add);
            }
        }
        detailsByEndpoint = currentDetails;
        return all;
    }

    private JsonNode list() {
        return EngineBridges.callEngine("", () -> json.get("/containers/json"));
    }

    private Optional<StandaloneContainer> standalone(
            JsonNode container, Set<String> networks, Map<String, Details> currentDetails) {
        Map<String, Attachment> attachments = new HashMap<>();
        Map<String, String> macAddresses = new HashMap<>();
        List<String> otherAddresses = new ArrayList<>();
        String hostname = "";
        boolean bypassesDns = false;
        for (Map.Entry<String, JsonNode> entry :
                container.at("/NetworkSettings/Networks").properties()) {
            JsonNode network = entry.getValue();
            String address = network.path("IPAddress").asText("");
            if (address.isEmpty()) {
                continue;
            }
            if (!networks.contains(entry.getKey())) {
                otherAddresses.add(address);
            } else {
                String endpoint = network.path("EndpointID").asText();
                Details details = detailsByEndpoint.get(endpoint);
                if (details == null) {
                    details = details(container.path("Id").asText(), entry.getKey());
                }
                currentDetails.put(endpoint, details);
                hostname = details.hostname();
                bypassesDns = details.bypassesDns();
                Optional<String> ipv6 = Optional.ofNullable(
                                network.path("GlobalIPv6Address").textValue())
                        .filter(ipv6Address -> !ipv6Address.isEmpty());
                Optional.ofNullable(network.path("MacAddress").textValue()).ifPresent(mac -> {
                    macAddresses.put(address, mac);
                    ipv6.ifPresent(ipv6Address -> macAddresses.put(ipv6Address, mac));
                });
                attachments.put(
                        entry.getKey(),
                        new Attachment(
                                Optional.of(address + "/"
                                        + network.path("IPPrefixLen").asInt()),
                                details.aliases(),
                                ipv6.map(ipv6Address -> ipv6Address + "/"
                                        + network.path("GlobalIPv6PrefixLen").asInt())));
            }
        }
        return attachments.isEmpty()
                ? Optional.empty()
                : Optional.of(new StandaloneContainer(
                        container.path("Id").asText(),
                        container.at("/Names/0").asText().substring(1),
                        hostname,
                        Map.copyOf(attachments),
                        Map.copyOf(macAddresses),
                        List.copyOf(otherAddresses),
                        bypassesDns));
    }

    private Details details(String containerId, String network) {
        return EngineBridges.callEngine("", () -> {
            try {
                InspectContainerResponse found =
                        engine.inspectContainerCmd(containerId).exec();
                ContainerNetwork endpoint =
                        found.getNetworkSettings().getNetworks().get(network);
                List<String> aliases =
                        endpoint == null || endpoint.getAliases() == null ? List.of() : endpoint.getAliases();
                String hostname = found.getConfig().getHostName();
                String[] dnsServers = found.getHostConfig().getDns();
                boolean bypassesDns = (dnsServers == null || dnsServers.length == 0) && json.isEngine28OrLater();
                return new Details(hostname == null ? "" : hostname, aliases, bypassesDns);
            } catch (NotFoundException e) {
                return new Details("", List.of(), false);
            }
        });
    }

    @Override
    public Set<String> proxiedPorts(Set<String> networks) {
        Set<String> proxied = new HashSet<>();
        for (JsonNode container : list()) {
            List<String> addresses = container
                    .at("/NetworkSettings/Networks")
                    .propertyStream()
                    .filter(network -> networks.contains(network.getKey()))
                    .flatMap(network -> Stream.of("IPAddress", "GlobalIPv6Address")
                            .map(field -> network.getValue().path(field).asText("")))
                    .filter(address -> !address.isEmpty())
                    .toList();
            container
                    .path("Ports")
                    .valueStream()
                    .filter(port -> port.hasNonNull("PublicPort"))
                    .forEach(port -> addresses.forEach(address ->
                            proxied.add(address + " . " + port.path("Type").asText() + " . "
                                    + port.path("PrivatePort").asInt())));
        }
        return proxied;
    }

    @Override
    public void disconnect(String containerId, String network) {
        EngineBridges.callEngine(
                "",
                () -> engine.disconnectFromNetworkCmd()
                        .withContainerId(containerId)
                        .withNetworkId(network)
                        .withForce(true)
                        .exec());
    }

    @Override
    public Closeable watch(Runnable changed, Consumer<String> resumed, Runnable ended) {
        Listener listener = EngineBridges.callEngine(
                "",
                () -> engine.eventsCmd()
                        .withEventTypeFilter(EventType.NETWORK, EventType.CONTAINER)
                        .withEventFilter("create", "connect", "disconnect", "start", "rename", "destroy")
                        .exec(new Listener(changed, resumed, ended)));
        return listener::cancel;
    }

    private static final class Listener extends ResultCallback.Adapter<Event> {

        private final Runnable changed;
        private final Consumer<String> resumed;
        private final Runnable ended;
        private final AtomicBoolean finished = new AtomicBoolean();

        /** The IDs of task containers. Network events have the container's ID but not its labels. */
        private final Set<String> taskContainerIds = new HashSet<>();

        Listener(Runnable changed, Consumer<String> resumed, Runnable ended) {
            this.resumed = resumed;
            this.changed = changed;
            this.ended = ended;
        }

        @Override
        public void onStart(Closeable stream) {
            super.onStart(stream);
            if (finished.get()) {
                // The subscription was cancelled before the stream existed.
                onComplete();
                return;
            }
            // Trigger a scan, because events from before the stream started are not replayed.
            changed.run();
        }

        @Override
        public void onNext(Event event) {
            Map<String, String> attributes = event.getActor().getAttributes();
            String container = event.getType() == EventType.NETWORK
                    ? attributes.get("container")
                    : event.getActor().getId();
            if (attributes.containsKey(ContainerLabels.TASK)) {
                taskContainerIds.add(container);
            }
            if ("destroy".equals(event.getAction())) {
                taskContainerIds.remove(container);
            } else if ("rename".equals(event.getAction()) && taskContainerIds.contains(container)) {
                // The runtime renames a reused container for the new task right after starting the container.
                resumed.accept(container);
            } else if (container != null && !taskContainerIds.contains(container)) {
                changed.run();
            }
        }

        @Override
        public void onError(Throwable failure) {
            // The superclass would log an error for each restart of the engine.
            onComplete();
        }

        @Override
        public void onComplete() {
            super.onComplete();
            end();
        }

        /** Closes the stream without reporting its end. */
        void cancel() throws IOException {
            finished.set(true);
            close();
        }

        private void end() {
            if (!finished.getAndSet(true)) {
                ended.run();
            }
        }
    }
}
