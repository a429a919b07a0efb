package org.skep.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.skep.simulation.host.Container;

/** The generated Compose file of the stack {@code app}. */
final class StackFile {

    /** The keys that were generated, such as {@code deploy.replicas}. */
    final Set<String> usedKeys = new TreeSet<>();

    /** For each service, its values in YAML, by their keys. */
    private final Map<String, Map<String, String>> services = new TreeMap<>();

    private final Map<String, String> volumes = new TreeMap<>();

    void addService(String name, Dice dice) {
        Map<String, String> keys = new TreeMap<>(Map.of("image", name + ":good"));
        if (dice.uses("dependencies") && !services.isEmpty()) {
            String other = dice.pick(List.copyOf(services.keySet()));
            keys.put(
                    "depends_on." + other + ".condition",
                    services.get(other).containsKey("command")
                                    && services.get(other).keySet().stream().noneMatch(key -> key.startsWith("x-skep"))
                            ? "service_completed_successfully"
                            : dice.oneOf("service_started", "service_healthy"));
        }
        if (dice.uses("jobs")) {
            addJob(keys, dice);
        } else {
            if (dice.uses("global")) {
                keys.put("deploy.mode", "global");
            } else {
                addReplicas(name, keys, dice);
            }
            addUpdates(keys, dice);
        }
        if (dice.uses("restart limits")) {
            keys.put("deploy.restart_policy.condition", dice.oneOf("any", "on-failure", "on-failure", "none"));
            keys.put("deploy.restart_policy.max_attempts", dice.oneOf("1", "2", "5"));
            keys.put("deploy.restart_policy.delay", dice.oneOf("200ms", "2s"));
            keys.put("deploy.restart_policy.window", dice.oneOf("0s", "1h"));
        }
        if (dice.uses("files")) {
            keys.put("secrets", "[app_secret]");
            keys.put("configs", "[app_config]");
        }
        addPlacement(keys, dice);
        services.put(name, keys);
    }

    void changeService(String name, String tag, Dice dice) {
        Map<String, String> keys = services.get(name);
        keys.put("image", name + ":" + tag);
        addPlacement(keys, dice);
    }

    List<String> names() {
        return List.copyOf(services.keySet());
    }

    private static void addJob(Map<String, String> keys, Dice dice) {
        keys.put("command", Container.FINITE);
        keys.put("deploy.mode", dice.oneOf("replicated-job", "global-job"));
        if (dice.uses("schedules")) {
            keys.put("x-skep.schedule.cron", "'*/2 * * * *'");
            keys.put("x-skep.schedule.overlap", dice.oneOf("forbid", "allow", "replace"));
            keys.put("x-skep.schedule.timeout", dice.oneOf("10s", "1h"));
            keys.put("x-skep.schedule.suspend", dice.oneOf("false", "false", "true"));
        } else if (dice.uses("jobs on demand")) {
            keys.put("x-skep.on-demand", "true");
        }
    }

    private void addReplicas(String name, Map<String, String> keys, Dice dice) {
        if (dice.uses("volumes")) {
            keys.put("volumes", "['" + name + ":/data']");
            volumes.put(name + ".x-skep.relocate", dice.oneOf("copy", "copy", "wait"));
            if (dice.uses("scheduled backups")) {
                volumes.put(name + ".x-skep.backup.target", "offsite");
                volumes.put(name + ".x-skep.backup.schedule", "'*/2 * * * *'");
                volumes.put(name + ".x-skep.backup.keep.last", "2");
                volumes.put(name + ".x-skep.backup.mode", "pause");
            }
            volumes.keySet().forEach(key -> usedKeys.add(key.substring(key.indexOf('.') + 1)));
            return;
        }
        keys.put("deploy.replicas", dice.oneOf("1", "2", "3", "5"));
        if (dice.uses("per-node limits")) {
            keys.put("deploy.placement.max_replicas_per_node", dice.oneOf("1", "2"));
        }
        if (dice.uses("preferences")) {
            keys.put("deploy.placement.preferences", "[{spread: engine.labels.zone}]");
        }
        if (dice.uses("routes")) {
            keys.put("x-skep.routes", "['" + name + ".test:80']");
        }
        if (dice.uses("canaries")) {
            keys.put("x-skep.update.canary", "1");
            if (dice.uses("automatic promotions")) {
                keys.put("x-skep.update.auto-promote", "10s");
            }
        }
    }

    private static void addUpdates(Map<String, String> keys, Dice dice) {
        String order = keys.containsKey("volumes")
                ? "stop-first"
                : keys.containsKey("x-skep.update.canary") ? "start-first" : dice.oneOf("stop-first", "start-first");
        keys.put("deploy.update_config.order", order);
        keys.put("deploy.update_config.parallelism", dice.oneOf("1", "1", "2"));
        if (dice.uses("update settings")) {
            keys.put("deploy.update_config.delay", dice.oneOf("0s", "3s"));
            keys.put("deploy.update_config.monitor", dice.oneOf("2s", "8s"));
            keys.put("deploy.update_config.failure_action", dice.oneOf("pause", "rollback"));
            keys.put("deploy.rollback_config", "{order: " + order + "}");
        }
        if (dice.uses("pre-start steps")) {
            keys.put("pre_start", "[{command: " + Container.FINITE + "}]");
        }
    }

    private static void addPlacement(Map<String, String> keys, Dice dice) {
        if (dice.uses("constraints")) {
            keys.put(
                    "deploy.placement.constraints",
                    "[node.hostname" + dice.oneOf("==", "!=") + "host" + dice.between(1, 3) + "]");
        }
        if (dice.uses("reservations")) {
            keys.put("deploy.resources.reservations.cpus", dice.oneOf("'1'", "'1'", "'3'"));
            keys.put("deploy.resources.reservations.memory", dice.oneOf("512m", "1g"));
        }
        if (dice.uses("generic resources")) {
            keys.put(
                    "deploy.resources.reservations.generic_resources",
                    "[{discrete_resource_spec: {kind: gpu, value: " + dice.oneOf("1", "1", "1", "1", "3") + "}}]");
        }
        if (dice.uses("host ports")) {
            keys.put(
                    "ports",
                    "[{mode: host, target: 80, published: " + dice.between(8000, 8001)
                            + dice.oneOf("", ", host_ip: 127.0.0.1") + "}]");
        }
    }

    String text() {
        StringBuilder text = new StringBuilder("services:\n");
        services.forEach((name, keys) -> {
            usedKeys.addAll(keys.keySet());
            text.append("  ").append(name).append(": ").append(mapping(keys)).append('\n');
        });
        return text + "volumes: " + mapping(volumes)
                + "\nsecrets: {app_secret: {external: true}}\nconfigs: {app_config: {external: true}}";
    }

    private static String mapping(Map<String, String> keys) {
        Map<String, Map<String, String>> children = new TreeMap<>();
        keys.forEach((key, value) -> {
            String[] parts = key.split("\\.", 2);
            children.computeIfAbsent(parts[0], first -> new TreeMap<>()).put(parts.length == 1 ? "" : parts[1], value);
        });
        return keys.containsKey("")
                ? keys.get("")
                : children.entrySet().stream()
                        .map(child -> child.getKey() + ": " + mapping(child.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
    }
}
