package org.skep.simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;

/** The generated Compose file of a stack whose database has data, and the storage that the user has prepared. */
final class MountFile {
    static final List<String> STORAGE =
            List.of("volume", "created directory", "prepared directory", "shared directory", "plug-in volume");
    static final List<String> OTHER_USERS =
            List.of("no other user", "global reader", "replicated reader", "global writer", "single writer");

    final String stack;
    final String storage;
    final String otherUser;
    final String source;

    private final boolean readsFile;
    private final boolean hasMigration;
    private final Map<String, Settings> services = new TreeMap<>(Map.of("db", new Settings(), "web", new Settings()));

    /** The parts of a service that deploys change. */
    private static final class Settings {
        String suffix = "";
        String tag = "good";
        String constraint = "";
        boolean global;
    }

    MountFile(String stack, World world, Dice dice) {
        this.stack = stack;
        storage = dice.pick(STORAGE);
        otherUser = dice.pick(OTHER_USERS);
        readsFile = dice.uses("files of hosts");
        hasMigration = dice.uses("migrations");
        source = switch (storage) {
            case "volume", "plug-in volume" -> stack + "_db";
            case "shared directory" -> Host.SHARED_PATH + stack;
            default -> "/srv/" + stack;
        };
        List<Host> prepared = world.hosts.subList(0, dice.between(1, world.hosts.size()));
        if (storage.equals("plug-in volume")) {
            prepared.forEach(host -> host.volumes.ofPlugin.add(source));
        }
        if (!storage.equals("volume") && !storage.equals("created directory")) {
            prepared.get(0).open(source);
        }
        prepared.forEach(
                host -> host.write("/etc/" + stack, host.open("/etc/" + stack).with("settings")));
    }

    /** @return the kind of the change */
    String change(Dice dice) {
        Settings service = services.get(dice.oneOf("db", "db", "web"));
        service.tag = dice.oneOf("good", "good", "good", "missing") + dice.between(1, 99);
        String kind = dice.oneOf("image", "constraint", "rename", "rename", "mode");
        if (kind.equals("constraint") || dice.between(0, 3) == 0) {
            service.constraint = dice.oneOf("", "node.hostname" + dice.oneOf("==", "!=") + "host" + dice.between(1, 4));
        }
        if (kind.equals("rename")) {
            service.suffix = service.suffix.isEmpty() ? StopOrders.RENAMED : "";
        }
        service.global ^= kind.equals("mode");
        return kind;
    }

    String text() {
        StringBuilder text = new StringBuilder("services:\n");
        String file = readsFile ? ", " + mount("/etc/" + stack, "/settings", true, false) : "";
        boolean creates = !storage.equals("prepared directory");
        text.append(service("db", 1, "volumes: [" + mount(source, Markers.OWNER_TARGET, false, creates) + file + "]"));
        text.append(service(
                "web", 2, hasMigration ? "depends_on: {migrate: {condition: service_completed_successfully}}" : ""));
        if (hasMigration) {
            text.append(
                    "  migrate: {image: 'migrate:%s', command: %s, configs: [schema], deploy: {mode: replicated-job}}\n"
                            .formatted(services.get("web").tag, Container.FINITE));
        }
        if (!otherUser.equals(OTHER_USERS.get(0))) {
            text.append("  other: {image: 'other:good', volumes: [%s], deploy: {%s}}\n"
                    .formatted(
                            mount(source, "/other", otherUser.endsWith("reader"), creates),
                            otherUser.startsWith("global")
                                    ? "mode: global"
                                    : "replicas: " + (otherUser.startsWith("single") ? 1 : 2)));
        }
        return text + "volumes: {db: {}}\nconfigs: {schema: {content: tables}}";
    }

    private String service(String name, int replicas, String keys) {
        Settings service = services.get(name);
        return "  %s%s: {image: '%s:%s', deploy: {%s, placement: {constraints: [%s]}}, %s}\n"
                .formatted(
                        name,
                        service.suffix,
                        name,
                        service.tag,
                        service.global ? "mode: global" : "replicas: " + replicas,
                        service.constraint,
                        keys);
    }

    private static String mount(String from, String target, boolean readOnly, boolean creates) {
        return from.startsWith("/")
                ? "{type: bind, source: %s, target: %s, read_only: %s, bind: {create_host_path: %s}}"
                        .formatted(from, target, readOnly, creates)
                : "{type: volume, source: db, target: %s, read_only: %s}".formatted(target, readOnly);
    }
}
