package org.skep.api.runtime;

import java.util.List;
import java.util.Map;

/**
 * The kernel parameters, limits and security options of a task.
 *
 * @param pidsLimit the maximum number of processes and threads; 0 for no limit
 * @param oomScoreAdj the OOM score adjustment, from -1000 to 1000
 * @param securityOptions options such as {@code no-new-privileges}, {@code seccomp=unconfined},
 *     {@code seccomp=PROFILE}, {@code apparmor=unconfined}, {@code label=disable} and {@code label=user:USER}
 * @param isolation empty, {@code process} or {@code hyperv}; applies only to Windows
 */
public record KernelSettings(
        Map<String, String> sysctls,
        List<Ulimit> ulimits,
        long pidsLimit,
        int oomScoreAdj,
        List<String> securityOptions,
        String isolation) {

    public static final KernelSettings DEFAULT = new KernelSettings(Map.of(), List.of(), 0, 0, List.of(), "");

    public KernelSettings {
        sysctls = Map.copyOf(sysctls);
        ulimits = List.copyOf(ulimits);
        securityOptions = List.copyOf(securityOptions);
    }

    /**
     * A resource limit.
     *
     * @param name the limit's name, such as {@code nofile}
     */
    public record Ulimit(String name, long soft, long hard) {}
}
