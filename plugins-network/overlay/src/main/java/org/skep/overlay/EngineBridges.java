package org.skep.overlay;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.Network.Ipam;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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

    /** The minor API version of Engine 28. */
    private static final int ENGINE_28_API = 48;

    private final DockerClient engine;

    EngineBridges(DockerClient engine) {
        this.engine = engine;
    }

    @Override
    public Map<String, Bridge> list() {
        Map<String, Bridge> bridges = new HashMap<>();
        callEngine("", () -> engine.listNetworksCmd()
                        .withFilter("label", List.of(VNI_LABEL))
                        .exec())
                .forEach(network -> bridges.put(
                        network.getLabels().get(NETWORK_ID_LABEL),
                        new Bridge(
                                network.getId(),
                                Integer.parseInt(network.getLabels().get(VNI_LABEL)))));
        return bridges;
    }

    @Override
    public void create(NetworkDescription network, OverlayNetwork overlay, int mtu) {
        String name = overlay.name();
        CreateNetworkCmd command = command(network, overlay, mtu).withName(name);
        callEngine("network " + network.name() + ": ", () -> {
            try {
                return command.exec().getId();
            } catch (ConflictException e) {
                Network existing =
                        engine.inspectNetworkCmd().withNetworkId(name).exec();
                if (matches(existing, overlay)) {
                    return existing.getId();
                }
                if (!existing.getLabels().containsKey(VNI_LABEL) || !remove(existing.getId())) {
                    throw SkepException.state(
                            "NETWORK_NAME_TAKEN",
                            "the Docker Engine already has a different network named " + name,
                            "remove that network from the engine, or use another network name");
                }
                return command.exec().getId();
            }
        });
    }

    private CreateNetworkCmd command(NetworkDescription network, OverlayNetwork overlay, int mtu) {
        Map<String, String> labels = new HashMap<>(network.labels());
        labels.put(NETWORK_ID_LABEL, network.id());
        labels.put(VNI_LABEL, String.valueOf(overlay.vni()));
        List<Ipam.Config> pools = new ArrayList<>();
        pools.add(new Ipam.Config()
                .withSubnet(overlay.address().network().toString())
                .withGateway(overlay.address().hostAddress())
                .withIpRange(engineIpRange(overlay)));
        overlay.ipv6()
                .ifPresent(address -> pools.add(new Ipam.Config()
                        .withSubnet(ipv6Subnet(network))
                        .withGateway(address.hostAddress())
                        .withIpRange(overlay.ipv6ContainerRange()
                                .orElse(address.asHost())
                                .toExpandedString())));
        Map<String, String> options = new HashMap<>();
        options.put("com.docker.network.bridge.name", overlay.bridge());
        options.put("com.docker.network.driver.mtu", String.valueOf(mtu));
        if (overlay.ingress() && !network.internal() && isEngine28OrLater()) {
            // Turn off the engine's filtering, because the nftables backend of Engine 29 would drop connections to
            // published ports. Engine 27 and earlier reject this value.
            options.put("com.docker.network.bridge.gateway_mode_ipv4", "nat-unprotected");
        }
        return engine.createNetworkCmd()
                .withCheckDuplicate(true)
                .withDriver("bridge")
                .withInternal(network.internal())
                .withLabels(labels)
                .withOptions(options)
                .withEnableIpv6(overlay.ipv6().isPresent())
                .withIpam(new Ipam().withConfig(pools));
    }

    private boolean isEngine28OrLater() {
        return callEngine("", () -> isEngine28OrLater(engine));
    }

    static boolean isEngine28OrLater(DockerClient engine) {
        return Integer.parseInt(engine.versionCmd().exec().getApiVersion().split("\\.")[1]) >= ENGINE_28_API;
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

    private static boolean matches(Network existing, OverlayNetwork overlay) {
        return overlay.networkId().equals(existing.getLabels().get(NETWORK_ID_LABEL))
                && existing.getIpam().getConfig().stream()
                        .anyMatch(pool -> overlay.address().hostAddress().equals(pool.getGateway())
                                && engineIpRange(overlay).equals(pool.getIpRange()));
    }

    @Override
    public boolean remove(Bridge bridge) {
        return callEngine("", () -> remove(bridge.id()));
    }

    private boolean remove(String id) {
        try {
            engine.removeNetworkCmd(id).exec();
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
