package org.skep.api.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The container settings of a task. Empty strings, lists and optionals mean the default of the image or the runtime.
 *
 * @param command overrides the image's entrypoint; a single empty string clears the entrypoint
 * @param args overrides the image's command
 * @param env environment variables as {@code NAME=value}
 * @param user {@code NAME|UID[:GROUP|GID]}
 * @param files the secrets and configs
 * @param init whether to run an init process as PID 1
 * @param resumes the ID of an earlier task's container to reuse if that container still exists; empty for a new
 *     container
 * @param registryAuth the registry credentials, encoded as in the {@code X-Registry-Auth} header; empty for none. The
 *     credentials are secret, and needed only to prepare the task.
 */
public record ContainerConfig(
        String image,
        List<String> command,
        List<String> args,
        List<String> env,
        String hostname,
        String workdir,
        String user,
        List<String> groups,
        Map<String, String> labels,
        Optional<Boolean> init,
        boolean tty,
        boolean openStdin,
        boolean readOnly,
        String stopSignal,
        Duration stopGracePeriod,
        Optional<HealthCheck> healthCheck,
        List<TaskMount> mounts,
        List<TaskFile> files,
        List<String> capabilityAdd,
        List<String> capabilityDrop,
        NameResolution names,
        KernelSettings kernel,
        HostAccess host,
        LogDriver log,
        String resumes,
        String registryAuth) {

    /** Used if a service does not set a stop grace period. */
    public static final Duration DEFAULT_STOP_GRACE_PERIOD = Duration.ofSeconds(10);

    public ContainerConfig {
        command = List.copyOf(command);
        args = List.copyOf(args);
        env = List.copyOf(env);
        groups = List.copyOf(groups);
        labels = Map.copyOf(labels);
        mounts = List.copyOf(mounts);
        files = List.copyOf(files);
        capabilityAdd = List.copyOf(capabilityAdd);
        capabilityDrop = List.copyOf(capabilityDrop);
        Objects.requireNonNull(names);
        Objects.requireNonNull(kernel);
        Objects.requireNonNull(host);
        Objects.requireNonNull(log);
        Objects.requireNonNull(resumes);
        Objects.requireNonNull(registryAuth);
    }

    /** Returns {@link #command}, or an empty list if it only clears the entrypoint. */
    public List<String> program() {
        return command.equals(List.of("")) ? List.of() : command;
    }

    /** Shows only the image, so that the environment and credentials do not appear in messages. */
    @Override
    public String toString() {
        return "ContainerConfig[image=" + image + "]";
    }

    public static Builder of(String image) {
        return new Builder(image);
    }

    /** Builds a configuration, starting from the defaults. Not thread-safe. */
    public static final class Builder {
        private final String image;
        private List<String> command = List.of();
        private List<String> args = List.of();
        private List<String> env = List.of();
        private String hostname = "";
        private String workdir = "";
        private String user = "";
        private List<String> groups = List.of();
        private Map<String, String> labels = Map.of();
        private Optional<Boolean> init = Optional.empty();
        private boolean tty;
        private boolean openStdin;
        private boolean readOnly;
        private String stopSignal = "";
        private Duration stopGracePeriod = DEFAULT_STOP_GRACE_PERIOD;
        private Optional<HealthCheck> healthCheck = Optional.empty();
        private List<TaskMount> mounts = List.of();
        private List<TaskFile> files = List.of();
        private List<String> capabilityAdd = List.of();
        private List<String> capabilityDrop = List.of();
        private NameResolution names = NameResolution.DEFAULT;
        private KernelSettings kernel = KernelSettings.DEFAULT;
        private HostAccess host = HostAccess.NONE;
        private LogDriver log = LogDriver.DEFAULT;
        private String resumes = "";
        private String registryAuth = "";

        private Builder(String image) {
            this.image = image;
        }

        public Builder command(List<String> value) {
            command = value;
            return this;
        }

        public Builder args(List<String> value) {
            args = value;
            return this;
        }

        public Builder env(List<String> value) {
            env = value;
            return this;
        }

        public Builder hostname(String value) {
            hostname = value;
            return this;
        }

        public Builder workdir(String value) {
            workdir = value;
            return this;
        }

        public Builder user(String value) {
            user = value;
            return this;
        }

        public Builder groups(List<String> value) {
            groups = value;
            return this;
        }

        public Builder labels(Map<String, String> value) {
            labels = value;
            return this;
        }

        public Builder init(Optional<Boolean> value) {
            init = value;
            return this;
        }

        public Builder tty(boolean value) {
            tty = value;
            return this;
        }

        public Builder openStdin(boolean value) {
            openStdin = value;
            return this;
        }

        public Builder readOnly(boolean value) {
            readOnly = value;
            return this;
        }

        public Builder stopSignal(String value) {
            stopSignal = value;
            return this;
        }

        public Builder stopGracePeriod(Duration value) {
            stopGracePeriod = value;
            return this;
        }

        public Builder healthCheck(Optional<HealthCheck> value) {
            healthCheck = value;
            return this;
        }

        public Builder mounts(List<TaskMount> value) {
            mounts = value;
            return this;
        }

        public Builder files(List<TaskFile> value) {
            files = value;
            return this;
        }

        public Builder capabilityAdd(List<String> value) {
            capabilityAdd = value;
            return this;
        }

        public Builder capabilityDrop(List<String> value) {
            capabilityDrop = value;
            return this;
        }

        public Builder names(NameResolution value) {
            names = value;
            return this;
        }

        public Builder kernel(KernelSettings value) {
            kernel = value;
            return this;
        }

        public Builder host(HostAccess value) {
            host = value;
            return this;
        }

        public Builder log(LogDriver value) {
            log = value;
            return this;
        }

        public Builder resumes(String value) {
            resumes = value;
            return this;
        }

        public Builder registryAuth(String value) {
            registryAuth = value;
            return this;
        }

        public ContainerConfig build() {
            return new ContainerConfig(
                    image,
                    command,
                    args,
                    env,
                    hostname,
                    workdir,
                    user,
                    groups,
                    labels,
                    init,
                    tty,
                    openStdin,
                    readOnly,
                    stopSignal,
                    stopGracePeriod,
                    healthCheck,
                    mounts,
                    files,
                    capabilityAdd,
                    capabilityDrop,
                    names,
                    kernel,
                    host,
                    log,
                    resumes,
                    registryAuth);
        }
    }
}
