package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_SECRETS;
import static org.skep.control.access.Permission.READ;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.json.ContentTree;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;

/** Handles {@code /secrets} and {@code /configs}. */
public record SecretAndConfigEndpoints(Control control, ReadHandlers reads) {

    private static final int SECRETS_VERSION = 25;
    private static final int CONFIGS_VERSION = 30;
    private static final int TEMPLATING_VERSION = 37;

    public void register(ApiRouter routes) {
        routes.add("GET", "/secrets", SECRETS_VERSION, READ, reads.encoded(this::listSecrets))
                .add(
                        "GET",
                        "/secrets/{}",
                        SECRETS_VERSION,
                        READ,
                        reads.of(call -> ContentTree.of(control.secrets().get(call.name()))))
                .add("POST", "/secrets/create", SECRETS_VERSION, MANAGE_SECRETS, this::createSecret)
                .add("POST", "/secrets/{}/update", SECRETS_VERSION, MANAGE_SECRETS, this::updateSecret)
                .add("DELETE", "/secrets/{}", SECRETS_VERSION, MANAGE_SECRETS, call -> {
                    control.secrets().remove(call.name());
                    call.respondEmpty(204);
                })
                .add("GET", "/configs", CONFIGS_VERSION, READ, reads.encoded(this::listConfigs))
                .add(
                        "GET",
                        "/configs/{}",
                        CONFIGS_VERSION,
                        READ,
                        reads.of(call -> ContentTree.of(control.configs().get(call.name()))))
                .add("POST", "/configs/create", CONFIGS_VERSION, MANAGE_SECRETS, this::createConfig)
                .add("POST", "/configs/{}/update", CONFIGS_VERSION, MANAGE_SECRETS, this::updateConfig)
                .add("DELETE", "/configs/{}", CONFIGS_VERSION, MANAGE_SECRETS, call -> {
                    control.configs().remove(call.name());
                    call.respondEmpty(204);
                });
    }

    private byte[] listSecrets(ApiCall call) {
        Filters filters = filters(call);
        List<Secret> secrets = control.secrets().list().stream()
                .filter(secret ->
                        matches(filters, secret.getId(), secret.getSpec().getAnnotations()))
                .toList();
        return reads.encodeList(secrets, ContentTree::of);
    }

    private byte[] listConfigs(ApiCall call) {
        Filters filters = filters(call);
        List<Config> configs = control.configs().list().stream()
                .filter(config ->
                        matches(filters, config.getId(), config.getSpec().getAnnotations()))
                .toList();
        return reads.encodeList(configs, ContentTree::of);
    }

    private static Filters filters(ApiCall call) {
        return call.filters("id", "label", "name", "names");
    }

    private static boolean matches(Filters filters, String id, Annotations annotations) {
        return filters.matchesPrefix("id", id)
                && filters.matchesPrefix("name", annotations.getName())
                && filters.matchesAny("names", annotations.getName()::equals)
                && filters.matchesLabels("label", annotations.getLabelsMap());
    }

    private void createSecret(ApiCall call) throws IOException {
        SecretSpec spec = ContentTree.secret(call.body());
        checkTemplatingSupported(call, spec.getTemplating());
        call.respond(201, Map.of("ID", control.secrets().create(spec).getId()));
    }

    private void createConfig(ApiCall call) throws IOException {
        ConfigSpec spec = ContentTree.config(call.body());
        checkTemplatingSupported(call, spec.getTemplating());
        call.respond(201, Map.of("ID", control.configs().create(spec).getId()));
    }

    private static void checkTemplatingSupported(ApiCall call, Driver templating) {
        if (call.version().isBefore(TEMPLATING_VERSION) && !templating.getName().isEmpty()) {
            throw SkepException.user(
                    "TEMPLATING_TOO_NEW",
                    "templating requires API version 1." + TEMPLATING_VERSION + ", not " + call.version(),
                    "");
        }
    }

    private static void requireSame(String field, String requested, String current) {
        if (!requested.isEmpty() && !requested.equals(current)) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "cannot change " + field + ": only updates to Labels are allowed",
                    "create a new object");
        }
    }

    private void updateSecret(ApiCall call) throws IOException {
        SecretSpec spec = ContentTree.secret(call.body());
        Secret secret = control.secrets().get(call.name());
        requireSame(
                "Name",
                spec.getAnnotations().getName(),
                secret.getSpec().getAnnotations().getName());
        requireSame(
                "Templating",
                spec.getTemplating().getName(),
                secret.getSpec().getTemplating().getName());
        control.secrets()
                .relabel(
                        secret.getId(),
                        call.objectVersion(),
                        spec.getAnnotations().getLabelsMap(),
                        spec.getData());
        call.respondEmpty(200);
    }

    private void updateConfig(ApiCall call) throws IOException {
        ConfigSpec spec = ContentTree.config(call.body());
        Config config = control.configs().get(call.name());
        requireSame(
                "Name",
                spec.getAnnotations().getName(),
                config.getSpec().getAnnotations().getName());
        requireSame(
                "Templating",
                spec.getTemplating().getName(),
                config.getSpec().getTemplating().getName());
        control.configs()
                .relabel(
                        config.getId(),
                        call.objectVersion(),
                        spec.getAnnotations().getLabelsMap(),
                        spec.getData());
        call.respondEmpty(200);
    }
}
