package org.skep.compose.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.compose.mapping.MountKeys;
import org.skep.protocol.PortConfig;
import org.skep.protocol.value.PortMapping;
import org.skep.protocol.value.ValueException;

/**
 * Rewrites the merged Compose document so that Docker Compose accepts the document and reads the same project as Skep.
 * Values that are invalid or still contain variables are left unchanged.
 *
 * @param interpolate whether variables are interpolated; only then is {@code env_file} replaced with the variables from
 *     the listed files
 */
record PortableTreeConverter(Project project, boolean interpolate) {

    private static final Set<String> PROPAGATIONS =
            Set.of("private", "rprivate", "shared", "rshared", "slave", "rslave");

    Map<String, Object> convert(Map<String, Object> root) {
        Map<String, Object> result = withoutNulls(root);
        for (String section : List.of("services", "jobs")) {
            if (result.get(section) instanceof Map<?, ?> services) {
                Map<String, Object> rewritten = new LinkedHashMap<>();
                services.forEach((name, service) -> rewritten.put(
                        name.toString(),
                        service instanceof Map<?, ?> keys ? convertService(name.toString(), keys) : service));
                result.put(section, rewritten);
            }
        }
        return result;
    }

    private Map<String, Object> convertService(String name, Map<?, ?> keys) {
        Map<String, Object> service = withoutNulls(keys);
        rewriteList(service, "ports", PortableTreeConverter::convertPort);
        rewriteList(service, "volumes", mount -> List.of(convertMount(mount)));
        rewriteList(service, "devices", device -> List.of(convertDevice(device)));
        rewriteList(service, "secrets", secret -> List.of(convertFileReference(secret)));
        rewriteList(service, "configs", config -> List.of(convertFileReference(config)));
        if (service.get("depends_on") instanceof Map<?, ?> dependencies) {
            Map<String, Object> complete = withoutNulls(dependencies);
            complete.replaceAll(
                    (dependencyName, dependency) -> withDefault(dependency, "condition", "service_started"));
            service.put("depends_on", complete);
        }
        Service parsed = project.services().get(name);
        if (interpolate && parsed != null && (service.containsKey("env_file") || service.containsKey("environment"))) {
            service.remove("env_file");
            service.put("environment", environment(parsed));
        }
        return service;
    }

    private static Map<String, Object> environment(Service service) {
        Map<String, Object> environment = new LinkedHashMap<>();
        for (String variable : service.spec().getTask().getContainer().getEnvList()) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], parts.length == 1 ? null : parts[1].replace("$", "$$"));
        }
        return environment;
    }

    /**
     * Expands a range of container ports into one entry per port, because the long syntax does not allow such ranges.
     */
    private static List<Map<String, Object>> convertPort(Map<String, Object> port) {
        port.values().removeIf(""::equals);
        port.computeIfPresent("protocol", (key, name) -> name.toString().contains("$") ? name : lowerCase(name));
        if (!(port.get("target") instanceof String target) || !target.contains("-")) {
            return List.of(port);
        }
        Optional<String> published = Optional.ofNullable(port.get("published")).map(Object::toString);
        List<PortConfig> portConfigs;
        try {
            portConfigs = PortMapping.pairs(target, published, PortConfig.getDefaultInstance(), target);
        } catch (ValueException e) {
            return List.of(port);
        }
        List<Map<String, Object>> ports = new ArrayList<>();
        for (PortConfig portConfig : portConfigs) {
            Map<String, Object> single = new LinkedHashMap<>(port);
            single.put("target", (long) portConfig.getTargetPort());
            single.replace("published", (long) portConfig.getPublishedPort());
            ports.add(single);
        }
        return List.copyOf(ports);
    }

    private static String lowerCase(Object value) {
        return value.toString().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> convertMount(Map<String, Object> mount) {
        mount.putIfAbsent("type", "volume");
        for (String option :
                Objects.toString(mount.remove(MountKeys.OPTIONS), "").split(",")) {
            if (option.equals("nocopy")) {
                mount.put("volume", withDefault(mount.get("volume"), "nocopy", true));
            } else if (PROPAGATIONS.contains(option)) {
                mount.put("bind", withDefault(mount.get("bind"), "propagation", option));
            } else if (option.equals("z") || option.equals("Z")) {
                mount.put("bind", withDefault(mount.get("bind"), "selinux", option));
            }
        }
        if ("bind".equals(mount.get("type"))) {
            mount.put("bind", withDefault(mount.get("bind"), "create_host_path", true));
        }
        if (mount.get("tmpfs") instanceof Map<?, ?> options) {
            // Convert the octal string, because Docker Compose accepts only a number as the tmpfs mode.
            Map<String, Object> tmpfs = withoutNulls(options);
            octalMode(tmpfs).ifPresent(mode -> tmpfs.put("mode", mode));
            mount.put("tmpfs", tmpfs);
        }
        return mount;
    }

    private static Map<String, Object> convertDevice(Map<String, Object> device) {
        device.putIfAbsent("target", device.get("source"));
        device.putIfAbsent("permissions", "rwm");
        return device;
    }

    /** Normalizes the octal mode of a secret or config reference, such as {@code 0o440} to {@code 0440}. */
    private static Map<String, Object> convertFileReference(Map<String, Object> file) {
        octalMode(file).ifPresent(mode -> file.put("mode", "0" + Long.toOctalString(mode)));
        return file;
    }

    private static Optional<Long> octalMode(Map<String, Object> keys) {
        return keys.get("mode") instanceof String mode && mode.matches("0o?[0-7]{1,5}")
                ? Optional.of(Long.parseLong(mode.replace("o", ""), 8))
                : Optional.empty();
    }

    /**
     * Applies {@code rewrite} to each mapping in the list under {@code key}. One mapping may be replaced with several.
     */
    private static void rewriteList(
            Map<String, Object> service, String key, Function<Map<String, Object>, List<Map<String, Object>>> rewrite) {
        if (service.get(key) instanceof List<?> items) {
            List<Object> rewritten = new ArrayList<>();
            for (Object item : items) {
                if (item instanceof Map<?, ?> keys) {
                    rewritten.addAll(rewrite.apply(withoutNulls(keys)));
                } else {
                    rewritten.add(item);
                }
            }
            service.put(key, rewritten);
        }
    }

    private static Map<String, Object> withDefault(Object mapping, String key, Object value) {
        Map<String, Object> complete = mapping instanceof Map<?, ?> keys ? withoutNulls(keys) : new LinkedHashMap<>();
        complete.putIfAbsent(key, value);
        return complete;
    }

    private static Map<String, Object> withoutNulls(Map<?, ?> mapping) {
        Map<String, Object> copy = new LinkedHashMap<>();
        mapping.forEach((key, value) -> {
            if (value != null) {
                copy.put(key.toString(), value);
            }
        });
        return copy;
    }
}
