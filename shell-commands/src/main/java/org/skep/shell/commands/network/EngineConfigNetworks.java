package org.skep.shell.commands.network;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.control.Control;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.shell.commands.LocalEngine;
import org.skep.template.Json;

/** Stores configuration networks in this host's Docker Engine, where Docker's client also creates them. */
@Component
public final class EngineConfigNetworks implements ConfigNetworks {

    /** The commands for the swarm's networks must also work while the engine hangs. */
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);

    private final Control control;
    private final NodeConfig config;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile NodeRuntime runtime;

    @Activate
    public EngineConfigNetworks(@Reference Control control, @Reference NodeConfig config) {
        this.control = control;
        this.config = config;
    }

    @Override
    public List<Network> list() {
        if (control.scope().isLimited() || !usesEngine()) {
            return List.of();
        }
        return JsonReader.read(send("GET", "/networks", "", LIST_TIMEOUT)).list(json -> json).stream()
                .filter(json -> json.get("ConfigOnly").map(JsonValue::flag).orElse(false))
                .map(NetworkTree::ofEngine)
                .toList();
    }

    @Override
    public Map<String, Object> inspect(Network network) {
        Map<String, Object> json = ConfigNetworks.super.inspect(network);
        try {
            return control.scope().isLimited()
                    ? json
                    : NetworkTree.withEngineFields(
                            json, JsonReader.read(send("GET", "/networks/" + Names.of(network), "", LIST_TIMEOUT)));
        } catch (SkepException e) {
            return json;
        }
    }

    @Override
    public String create(NetworkSpec spec) {
        authorize(spec);
        String request = Json.compact(NetworkTree.configRequest(spec));
        return JsonReader.read(send("POST", "/networks/create", request, CHANGE_TIMEOUT))
                .get("Id")
                .orElseThrow()
                .text();
    }

    @Override
    public void remove(Network network) {
        authorize(network.getSpec());
        send("DELETE", "/networks/" + network.getId(), "", CHANGE_TIMEOUT);
    }

    private void authorize(NetworkSpec spec) {
        if (control.scope().isLimited()) {
            throw SkepException.user(
                    ErrorCodes.NOT_SUPPORTED,
                    "a user who is limited to stacks cannot use --config-only",
                    "ask an admin");
        }
        control.hostAccess().createHostNetwork(spec.getAnnotations().getName());
    }

    private boolean usesEngine() {
        NodeRuntime current = runtime;
        return current == null
                ? config.runtime() != NodeConfig.RuntimeChoice.PROCESS
                : current.name().equals("docker");
    }

    private byte[] send(String method, String target, String body, Duration timeout) {
        if (!usesEngine()) {
            throw SkepException.state("NO_ENGINE", "a configuration network requires the Docker runtime", "");
        }
        return new LocalEngine(config, "NETWORK_REFUSED").send(method, target, body, timeout);
    }
}
