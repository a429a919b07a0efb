package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_SWARM;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.IgnoredFields;
import org.skep.docker.json.ClusterTree;
import org.skep.docker.json.Form;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;

/** Handles {@code /swarm}: cluster settings, and this node's membership. */
public record SwarmEndpoints(Control control, SwarmLifecycle swarm) {

    private static final String SPEC = "Spec";

    public void register(ApiRouter routes) {
        routes.get("/swarm", this::inspect)
                .add("POST", "/swarm/init", MANAGE_SWARM, this::init)
                .add("POST", "/swarm/join", MANAGE_SWARM, this::join)
                .add("POST", "/swarm/leave", MANAGE_SWARM, this::leave)
                .add("POST", "/swarm/update", MANAGE_SWARM, this::update)
                .add("GET", "/swarm/unlockkey", MANAGE_SWARM, this::unlockKey)
                .add("POST", "/swarm/unlock", MANAGE_SWARM, this::unlock);
    }

    /** Only admins receive the join tokens. */
    private void inspect(ApiCall call) throws IOException {
        Map<String, Object> json =
                new LinkedHashMap<>(ClusterTree.of(control.clusters().get()));
        json.put(
                "JoinTokens",
                Map.of(
                        "Worker", token(call, NodeRole.NODE_ROLE_WORKER),
                        "Manager", token(call, NodeRole.NODE_ROLE_MANAGER)));
        call.respond(json);
    }

    /** Returns the current join token without rotating it, or an empty string if the user may not see the token. */
    private String token(ApiCall call, NodeRole role) {
        return call.principal().has(MANAGE_SWARM)
                ? control.clusters().joinToken(role, false).token()
                : "";
    }

    private void init(ApiCall call) throws IOException, InterruptedException {
        JsonValue json = call.body();
        SwarmLifecycle.Addresses addresses = addresses(json);
        boolean forceNewCluster =
                json.get("ForceNewCluster").map(JsonValue::flag).orElse(false);
        SwarmLifecycle.Creation creation = toInitRequest(json, addresses);
        if (forceNewCluster && swarm.membership().state() != SwarmLifecycle.State.INACTIVE) {
            IgnoredFields.log("ForceNewCluster", json, "Availability", "DefaultAddrPool", "DataPathPort");
            String nodeId = swarm.forceNewCluster(addresses, /* replace= */ false);
            applySettings(creation.spec());
            call.respond(nodeId);
        } else {
            call.respond(swarm.init(creation));
        }
    }

    /** Keeps the settings that the request does not set. Clients send autolock as false by default, so it stays on. */
    private void applySettings(ClusterSpec requested) {
        Cluster cluster = control.clusters().get();
        ClusterSpec current = cluster.getSpec();
        ClusterSpec spec = withCurrentNameAndCa(ClusterDefaults.fill(requested, current), current);
        if (!spec.equals(current)) {
            control.clusters().update(cluster.getMeta().getVersion().getIndex(), spec);
        }
    }

    private static SwarmLifecycle.Creation toInitRequest(JsonValue json, SwarmLifecycle.Addresses addresses) {
        JsonValue specJson = json.get(SPEC).orElseGet(() -> JsonValue.of(Map.of()));
        if (CaRotationRequest.of(specJson).signer().isPresent()) {
            throw SkepException.user(
                    ErrorCodes.NOT_SUPPORTED,
                    "cannot initialize a swarm with a custom root CA: this is not supported yet",
                    "initialize the swarm, then run \"swarm ca --rotate --ca-cert FILE --ca-key FILE\"");
        }
        ClusterSpec.Builder spec = ClusterTree.spec(specJson).toBuilder();
        if (json.get("AutoLockManagers").map(JsonValue::flag).orElse(false)) {
            spec.getEncryptionConfigBuilder().setAutoLockManagers(true);
        }
        return new SwarmLifecycle.Creation(
                addresses,
                availability(json),
                spec.build(),
                json.get("DefaultAddrPool").map(Form.TEXTS.read()).orElse(List.of()),
                json.get("SubnetSize").map(Form.SMALL.read()).orElse(0),
                json.get("DataPathPort").map(Form.SMALL.read()).orElse(0));
    }

    private static SwarmLifecycle.Addresses addresses(JsonValue json) {
        return new SwarmLifecycle.Addresses(
                text(json, "AdvertiseAddr"), text(json, "ListenAddr"), text(json, "DataPathAddr"));
    }

    private static Optional<String> text(JsonValue object, String name) {
        return object.get(name).map(JsonValue::text).filter(text -> !text.isEmpty());
    }

    private static NodeSpec.Availability availability(JsonValue json) {
        return json.get("Availability")
                .map(Form.word(NodeSpec.Availability.class).read())
                .orElse(NodeSpec.Availability.ACTIVE);
    }

    private void join(ApiCall call) throws IOException, InterruptedException {
        JsonValue json = call.body();
        String managerAddress = json.get("RemoteAddrs").map(Form.TEXTS.read()).orElse(List.of()).stream()
                .findFirst()
                .orElseThrow(() -> SkepException.user(
                        "INVALID_ADDRESS", "at least one manager address is required", "RemoteAddrs"));
        SwarmLifecycle.Joined joinResult = swarm.join(new SwarmLifecycle.Admission(
                Endpoint.parse(managerAddress, Endpoint.MANAGER_PORT),
                text(json, "JoinToken").orElse(""),
                addresses(json),
                availability(json)));
        if (joinResult.pending()) {
            throw SkepException.state(
                    ErrorCodes.JOIN_PENDING,
                    "timeout was reached before node joined: the attempt to join the swarm will continue in the"
                            + " background",
                    "run \"info\" to see the node's swarm status");
        }
        call.respondEmpty(200);
    }

    private void leave(ApiCall call) throws IOException, InterruptedException {
        swarm.leave(call.flag("force"));
        call.respondEmpty(200);
    }

    private void update(ApiCall call) throws IOException {
        long version = call.objectVersion();
        boolean rotateWorkerToken = call.strictFlag("rotateWorkerToken");
        boolean rotateManagerToken = call.strictFlag("rotateManagerToken");
        boolean rotateUnlockKey = call.strictFlag("rotateManagerUnlockKey");
        JsonValue json = call.body();
        Clusters clusters = control.clusters();
        Cluster current = clusters.get();
        ClusterSpec spec = ClusterTree.spec(json, current.getSpec());
        if (rotateUnlockKey && !spec.getEncryptionConfig().getAutoLockManagers()) {
            // Check this before the update, which would otherwise turn autolock off and only then fail to rotate the
            // key.
            throw SkepException.state(
                    "NOT_AUTOLOCKED",
                    "cannot rotate the unlock key: the specification in the request has autolock off",
                    "send the whole specification, with EncryptionConfig.AutoLockManagers set to true");
        }
        CaRotationRequest caRotation = CaRotationRequest.of(json);
        if (caRotation.differsFrom(current)) {
            clusters.updateAndRotateRoot(
                    version,
                    withCurrentNameAndCa(spec, current.getSpec()),
                    caRotation.signer(),
                    caRotation.forceRotate());
        } else {
            clusters.update(version, withCurrentNameAndCa(spec, current.getSpec()));
        }
        // The argument true rotates the token or key.
        if (rotateWorkerToken) {
            clusters.joinToken(NodeRole.NODE_ROLE_WORKER, true);
        }
        if (rotateManagerToken) {
            clusters.joinToken(NodeRole.NODE_ROLE_MANAGER, true);
        }
        if (rotateUnlockKey) {
            clusters.unlockKey(true);
        }
        call.respondEmpty(200);
    }

    /**
     * Keeps the current CA settings, which only a root rotation changes, and the current name if the request has none.
     */
    private static ClusterSpec withCurrentNameAndCa(ClusterSpec requested, ClusterSpec current) {
        ClusterSpec.Builder spec = requested.toBuilder();
        if (requested.getAnnotations().getName().isEmpty()) {
            spec.getAnnotationsBuilder().setName(current.getAnnotations().getName());
        }
        spec.getCaConfigBuilder()
                .setForceRotate(current.getCaConfig().getForceRotate())
                .setSigningCaCert(current.getCaConfig().getSigningCaCert())
                .clearSigningCaKey();
        return spec.build();
    }

    /** Responds with the current unlock key, without rotating it. */
    private void unlockKey(ApiCall call) throws IOException {
        boolean autolocked =
                control.clusters().get().getSpec().getEncryptionConfig().getAutoLockManagers();
        call.respond(Map.of("UnlockKey", autolocked ? control.clusters().unlockKey(false) : ""));
    }

    private void unlock(ApiCall call) throws IOException, InterruptedException {
        swarm.unlock(text(call.body(), "UnlockKey").orElse(""));
        call.respondEmpty(200);
    }
}
