package org.skep.control.server.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContainerSpec.Ulimit;
import org.skep.protocol.HostAccess;
import org.skep.protocol.HostAccess.DeviceRequest;
import org.skep.protocol.value.Devices;
import org.skep.protocol.value.ValueException;

/** Validates a container's capabilities, sysctls, ulimits, devices and namespaces. */
final class KernelSettingsValidator {

    private static final Set<String> ULIMITS = new TreeSet<>(Set.of(
            "core",
            "cpu",
            "data",
            "fsize",
            "locks",
            "memlock",
            "msgqueue",
            "nice",
            "nofile",
            "nproc",
            "rss",
            "rtprio",
            "rttime",
            "sigpending",
            "stack"));
    private static final Pattern SYSCTL = Pattern.compile("[a-zA-Z0-9_]+([./][a-zA-Z0-9_*-]+)+");
    private static final Pattern DEVICE_RULE = Pattern.compile("[acb] ([0-9]{1,10}|[*]):([0-9]{1,10}|[*]) [rwm]{1,3}");
    private static final int MAX_OOM_SCORE_ADJ = 1000;

    private KernelSettingsValidator() {}

    static void check(ContainerSpec container) {
        container.getCapabilityAddList().forEach(KernelSettingsValidator::checkCapability);
        container.getCapabilityDropList().forEach(KernelSettingsValidator::checkCapability);
        checkSysctls(container.getSysctlsMap());
        checkUlimits(container.getUlimitsList());
        checkHostAccess(container.getHost());
        long score = container.getOomScoreAdj();
        if (Math.abs(score) > MAX_OOM_SCORE_ADJ) {
            throw invalid("OOM score " + score + " is out of range", "from -1000 to 1000");
        }
        if (container.getPidsLimit() < 0) {
            throw SkepException.user(
                    "INVALID_RESOURCES",
                    "pids limit " + container.getPidsLimit() + " is negative",
                    "1 or more, or 0 for no limit");
        }
        if (container.getIsolation() == ContainerSpec.Isolation.UNRECOGNIZED) {
            throw invalid("unknown isolation " + container.getIsolationValue(), "default, process or hyperv");
        }
    }

    private static void checkCapability(String capability) {
        if (!capability.matches("(?i)(CAP_)?[A-Z][A-Z0-9_]{1,39}")) {
            throw invalid(
                    "\"" + ErrorValues.sanitize(capability) + "\" is not a capability",
                    "a name such as NET_ADMIN, or ALL");
        }
    }

    private static void checkSysctls(Map<String, String> sysctls) {
        sysctls.forEach((name, value) -> {
            if (!SYSCTL.matcher(name).matches() || value.indexOf('\0') >= 0) {
                throw invalid(
                        "\"" + ErrorValues.sanitize(name + "=" + value) + "\" is not a sysctl",
                        "NAME=VALUE, such as net.core.somaxconn=1024");
            }
        });
    }

    private static void checkHostAccess(HostAccess host) {
        try {
            host.getDevicesList().forEach(device -> Devices.parse(Devices.print(device)));
        } catch (ValueException e) {
            throw invalid(e.getMessage(), "");
        }
        host.getDeviceRulesList().forEach(rule -> {
            if (!DEVICE_RULE.matcher(rule).matches()) {
                throw invalid(
                        "\"" + ErrorValues.sanitize(rule) + "\" is not a valid device cgroup rule",
                        "TYPE MAJOR:MINOR RIGHTS, such as c 189:* rmw");
            }
        });
        host.getRequestsList().forEach(KernelSettingsValidator::checkDeviceRequest);
        if (host.getNamespacesList().contains(HostAccess.Namespace.UNRECOGNIZED)) {
            throw invalid("unknown host namespace", "pid, ipc, uts, user or cgroup");
        }
    }

    private static void checkDeviceRequest(DeviceRequest request) {
        boolean hasIds = request.getIdsCount() > 0;
        // A request must have either IDs or a count, but not both. A count of -1 means all devices.
        if (hasIds == (request.getCount() != 0) || request.getCount() < -1) {
            throw invalid(
                    "a device request has the count " + request.getCount() + " and " + request.getIdsCount() + " IDs",
                    "a count, -1 for all of them, or their IDs");
        }
        if (request.getCapabilitiesCount() == 0 && request.getDriver().isEmpty()) {
            throw invalid("a device request must specify a driver or capabilities", "capabilities such as gpu");
        }
    }

    private static void checkUlimits(List<Ulimit> ulimits) {
        Set<String> seen = new HashSet<>();
        for (Ulimit ulimit : ulimits) {
            String description = "ulimit " + ErrorValues.sanitize(ulimit.getName()) + "=" + ulimit.getSoft() + ":"
                    + ulimit.getHard();
            if (!ULIMITS.contains(ulimit.getName())) {
                throw invalid(description + ": there is no such limit", "one of " + String.join(", ", ULIMITS));
            }
            if (ulimit.getSoft() < -1 || ulimit.getHard() < -1) {
                throw invalid(description + " is negative", "0 or more, or -1 for unlimited");
            }
            boolean softExceedsHard = ulimit.getSoft() == -1 || ulimit.getSoft() > ulimit.getHard();
            if (ulimit.getHard() != -1 && softExceedsHard) {
                throw invalid(
                        description + ": the soft limit is above the hard one", "SOFT:HARD with SOFT at most HARD");
            }
            if (!seen.add(ulimit.getName())) {
                throw invalid("ulimit " + ulimit.getName() + " is given twice", "give each once");
            }
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
