package org.skep.overlay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.overlay.config.OverlayNetwork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the bridge networks in the Docker Engine, and identifies those networks by label. */
final class EngineBridges implements BridgeNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(EngineBridges.class);

    private static final String NETWORK_ID_LABEL = "org.skep.network";
    private static final String VNI_LABEL = "org.skep.vni";
    private static final Pattern JSON_ERROR_MESSAGE = Pattern.compile("\"message\":\"((?:[^\"\\\\]|\\\\.)*)\"");

    /** The iptables error when a chain that the engine expects has been deleted. */
    private static final String MISSING_CHAIN_ERROR = "No chain/target/match by that name";

    private final EngineJson engine;

    EngineBridges(EngineJson engine) {
        this.engine = engine;
    }

    @Override
    public Map<String, Bridge> list() {
        Map<String, Bridge> bridges = new HashMap<>();
        String filters = URLEncoder.encode("{\"label\":[\"" + VNI_LABEL + "\"]}", StandardCharsets.UTF_8);
        for (JsonNode network : callEngine("", () -> engine.get("/networks?filters=" + filters))) {
            JsonNode labels = network.path("Labels");
            bridges.put(
                    labels.path(NETWORK_ID_LABEL).asText(),
                    new Bridge(
                            network.path("Id").asText(),
                            Integer.parseInt(labels.path(VNI_LABEL).asText())));
        }
        return bridges;
    }

    @Override
    public void create(NetworkDescription network, OverlayNetwork overlay, int mtu) {
        String name = overlay.name();
        ObjectNode request = request(network, overlay, mtu);
        callEngine("network " + network.name() + ": ", () -> {
            try {
                return engine.post("/networks/create", request);
            } catch (ConflictException e) {
                JsonNode existing = engine.get("/networks/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
                if (matches(existing, overlay)) {
                    return existing;
                }
                if (!existing.path("Labels").has(VNI_LABEL)
                        || !remove(existing.path("Id").asText())) {
                    throw SkepException.state(
                            "NETWORK_NAME_TAKEN",
                            "the Docker Engine already has a different network named " + name,
                            "remove that network from the engine, or use another network name");
                }
                return engine.post("/networks/create", request);
            }
        });
    }

    private ObjectNode request(NetworkDescription network, OverlayNetwork overlay, int mtu) {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("Name", overlay.name())
                .put("CheckDuplicate", true)
                .put("Driver", "bridge")
                .put("Internal", network.internal())
                .put("EnableIPv6", overlay.ipv6().isPresent());
        ObjectNode labels = request.putObject("Labels");
        network.labels().forEach(labels::put);
        labels.put(NETWORK_ID_LABEL, network.id()).put(VNI_LABEL, String.valueOf(overlay.vni()));
        ArrayNode pools = request.putObject("IPAM").putArray("Config");
        pools.addObject()
                .put("Subnet", overlay.address().network().toString())
                .put("Gateway", overlay.address().hostAddress())
                .put("IPRange", engineIpRange(overlay));
        overlay.ipv6()
                .ifPresent(address -> pools.addObject()
                        .put("Subnet", ipv6Subnet(network))
                        .put("Gateway", address.hostAddress())
                        .put(
                                "IPRange",
                                overlay.ipv6ContainerRange()
                                        .orElse(address.asHost())
                                        .toExpandedString()));
        ObjectNode options = request.putObject("Options");
        options.put("com.docker.network.bridge.name", overlay.bridge());
        options.put("com.docker.network.driver.mtu", String.valueOf(mtu));
        if (overlay.ingress() && !network.internal() && callEngine("", engine::isEngine28OrLater)) {
            // Turn off the engine's filtering, because the nftables backend of Engine 29 would drop connections to
            // published ports. Engine 27 and earlier reject this value.
            options.put("com.docker.network.bridge.gateway_mode_ipv4", "nat-unprotected");
        }
        return request;
    }

    private static String ipv6Subnet(NetworkDescription network) {
        return network.subnets().stream()
                .map(NetworkDescription.Subnet::cidr)
                .filter(cidr -> cidr.contains(":"))
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the range from which the engine may assign addresses to standalone containers. The swarm assigns task
     * addresses.
     */
    private static String engineIpRange(OverlayNetwork overlay) {
        return overlay.containerRange().orElse(overlay.address().asHost()).toString();
    }

    private static boolean matches(JsonNode existing, OverlayNetwork overlay) {
        return overlay.networkId()
                        .equals(existing.path("Labels").path(NETWORK_ID_LABEL).asText())
                && existing.at("/IPAM/Config")
                        .valueStream()
                        .anyMatch(pool -> overlay.address()
                                        .hostAddress()
                                        .equals(pool.path("Gateway").asText())
                                && engineIpRange(overlay)
                                        .equals(pool.path("IPRange").asText()));
    }

    @Override
    public boolean remove(Bridge bridge) {
        return callEngine("", () -> remove(bridge.id()));
    }

    private boolean remove(String id) {
        try {
            engine.delete("/networks/" + id);
            return true;
        } catch (NotFoundException e) {
            return true;
        } catch (DockerException e) {
            LOG.debug("Network {} is in use", id, e);
            return false;
        }
    }

    /** Runs an engine call, and converts its failure to a one-line {@link SkepException}. */
    static <T> T callEngine(String messagePrefix, Supplier<T> call) {
        try {
            return call.get();
        } catch (SkepException e) {
            throw e;
        } catch (DockerException e) {
            throw SkepException.external("NETWORK_REFUSED", messagePrefix + describe(e), "", e);
        } catch (RuntimeException e) {
            String reason = e.getCause() instanceof IOException cause ? describe(cause) : describe(e);
            throw SkepException.external(
                    RuntimeDriver.UNAVAILABLE, messagePrefix + "the Docker Engine is unreachable: " + reason, "", e);
        }
    }

    private static String describe(Throwable failure) {
        String text = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        Matcher message = JSON_ERROR_MESSAGE.matcher(text);
        String detail = message.find() ? message.group(1).replaceAll("\\\\(.)", "$1") : text;
        if (detail.contains(MISSING_CHAIN_ERROR)) {
            return "another program has removed the Docker Engine's firewall rules: restart the engine";
        }
        return detail.strip().replaceAll("\\s+", " ");
    }
}
