package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import org.skep.docker.json.JsonValue;

/** A node of swarm mode. */
record SwarmModeNode(JsonValue json) {

    String id() {
        return text(json, "ID");
    }

    String hostname() {
        return text(json, "Description.Hostname");
    }

    boolean isManager() {
        return text(json, "Spec.Role").equals("manager");
    }

    boolean isReady() {
        return text(json, "Status.State").equals("ready");
    }

    String availability() {
        return text(json, "Spec.Availability");
    }

    boolean isActive() {
        return availability().equals("active");
    }
}
