package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.skep.control.Control;
import org.skep.docker.json.ContentTree;
import org.skep.docker.json.JsonValue;

/**
 * Copies swarm mode's secrets and configs to Skep. Each run replaces the earlier copies, because an object may have
 * been recreated under its name in between.
 */
record ContentCopier(MigrationContext context, SwarmModeState source) {
    private static final String SECRET = "secret ";
    private static final String CONFIG = "config ";

    void check(Findings findings) {
        Set<String> existing = existingInSkep();
        Set<String> foreign = new HashSet<>(existing);
        foreign.removeAll(context.journal().copies());
        for (String copy : copies()) {
            if (foreign.contains(copy)) {
                findings.refuse(copy + " already exists in Skep", "remove it from Skep");
            }
        }
        for (JsonValue secret : source.secrets()) {
            String name = text(secret, "Spec.Name");
            if (!isReadable(secret) && !foreign.contains(SECRET + name)) {
                findings.refuse(
                        SECRET + name + " is a template or has a driver, so swarm mode does not reveal its content",
                        "create it with \"skep secret create " + name + "\"");
            }
        }
        if (!readableSecrets().isEmpty() && !source.isActive(source.localNodeId())) {
            findings.refuse(
                    "this node is not active in swarm mode, so it cannot run the task that reads the secrets",
                    "activate this node with \"docker node update\", or use another manager");
        }
    }

    void copyAll() throws InterruptedException {
        Control control = context.control();
        Map<String, ByteString> secretData = new SecretReader(context).read(source.localNodeId(), readableSecrets());
        // The journal lists a copy before the copy exists, so that a later run does not take it for a foreign object.
        Set<String> owned = new HashSet<>(context.journal().copies());
        owned.addAll(copies());
        context.journals().save(context.journal().withCopies(owned));
        for (String copy : existingInSkep()) {
            if (owned.contains(copy) && copy.startsWith(SECRET)) {
                control.secrets().remove(copy.substring(SECRET.length()));
            } else if (owned.contains(copy)) {
                control.configs().remove(copy.substring(CONFIG.length()));
            }
        }
        for (JsonValue secret : readableSecrets()) {
            control.secrets()
                    .create(ContentTree.secret(secret.get("Spec").orElseThrow()).toBuilder()
                            .setData(secretData.get(text(secret, "ID")))
                            .build());
        }
        for (JsonValue config : source.configs()) {
            JsonValue withData = context.swarmMode().get("/configs/" + text(config, "ID"));
            control.configs().create(ContentTree.config(withData.get("Spec").orElseThrow()));
        }
        context.journals().save(context.journal().withCopies(copies()));
    }

    private static boolean isReadable(JsonValue secret) {
        return text(secret, "Spec.Templating.Name").isEmpty()
                && text(secret, "Spec.Driver.Name").isEmpty();
    }

    private List<JsonValue> readableSecrets() {
        return source.secrets().stream().filter(ContentCopier::isReadable).toList();
    }

    private Set<String> copies() {
        Set<String> copies = new TreeSet<>();
        readableSecrets().forEach(secret -> copies.add(SECRET + text(secret, "Spec.Name")));
        source.configs().forEach(config -> copies.add(CONFIG + text(config, "Spec.Name")));
        return copies;
    }

    private Set<String> existingInSkep() {
        Set<String> existing = new TreeSet<>();
        context.control()
                .secrets()
                .list()
                .forEach(secret ->
                        existing.add(SECRET + secret.getSpec().getAnnotations().getName()));
        context.control()
                .configs()
                .list()
                .forEach(config ->
                        existing.add(CONFIG + config.getSpec().getAnnotations().getName()));
        return existing;
    }
}
