package org.skep.agent.task;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.skep.api.SkepException;
import org.skep.api.runtime.KernelSettings;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Privileges;

/** Converts the kernel-related settings of a container spec to {@link KernelSettings}. */
final class KernelSettingsMapper {

    private KernelSettingsMapper() {}

    static KernelSettings of(ContainerSpec spec) {
        return new KernelSettings(
                spec.getSysctlsMap(),
                spec.getUlimitsList().stream()
                        .map(limit -> new KernelSettings.Ulimit(limit.getName(), limit.getSoft(), limit.getHard()))
                        .toList(),
                spec.getPidsLimit(),
                (int) spec.getOomScoreAdj(),
                securityOptions(spec.getPrivileges()),
                isolation(spec.getIsolation()));
    }

    private static String isolation(ContainerSpec.Isolation isolation) {
        return switch (isolation) {
            case ISOLATION_PROCESS, ISOLATION_HYPERV ->
                isolation.name().replace("ISOLATION_", "").toLowerCase(Locale.ROOT);
            default -> "";
        };
    }

    private static List<String> securityOptions(Privileges privileges) {
        if (privileges.hasCredentialSpec()) {
            throw SkepException.user(
                    "CREDENTIAL_SPEC_UNSUPPORTED",
                    "--credential-spec is for Windows containers, which this node does not run",
                    "remove --credential-spec");
        }
        List<String> options = new ArrayList<>();
        if (privileges.getNoNewPrivileges()) {
            options.add("no-new-privileges");
        }
        switch (privileges.getSeccomp().getMode()) {
            case UNCONFINED -> options.add("seccomp=unconfined");
            case CUSTOM ->
                options.add("seccomp=" + privileges.getSeccomp().getProfile().toString(StandardCharsets.UTF_8));
            default -> {
                // Use the runtime's default profile.
            }
        }
        if (privileges.getApparmor().getMode() == Privileges.AppArmorOpts.AppArmorMode.DISABLED) {
            options.add("apparmor=unconfined");
        }
        Privileges.SELinuxContext context = privileges.getSelinuxContext();
        if (context.getDisable()) {
            options.add("label=disable");
        }
        addSelinuxLabel(options, "user", context.getUser());
        addSelinuxLabel(options, "role", context.getRole());
        addSelinuxLabel(options, "type", context.getType());
        addSelinuxLabel(options, "level", context.getLevel());
        return options;
    }

    private static void addSelinuxLabel(List<String> options, String name, String value) {
        if (!value.isEmpty()) {
            options.add("label=" + name + ":" + value);
        }
    }
}
