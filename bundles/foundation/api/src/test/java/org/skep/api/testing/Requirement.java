package org.skep.api.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.skep.api.node.EngineAddress;

/** A privilege or a program that a minimal Linux system with a JDK lacks. {@code .ci/run} provides all of them. */
public enum Requirement {
    ROOT("root", Requirement::isRoot),
    ORDINARY_USER("a user other than root", () -> !isRoot()),
    /** Root in a container often lacks this privilege. */
    MOUNTS("root, with mounts and namespaces", () -> isRoot() && succeeds("unshare", "--mount", "--net", "true")),
    TUN_DEVICE("/dev/net/tun", () -> Files.exists(Path.of("/dev/net/tun"))),

    DOCKER_CLIENT("docker", "20.10", "--version"),
    DOCKERD("dockerd", "20.10", "--version"),
    DOCKERD_28("dockerd", "28", "--version"),
    RUNNING_ENGINE("a running Docker Engine with the images of .ci/images", Requirement::engineHasImages),
    SANDBOX_IMAGE("the image of .ci/sandbox-image", () -> succeeds("docker", "image", "inspect", "skep-test-node")),
    OLD_ENGINES("older engines in SKEP_OLD_ENGINES", () -> isSet("SKEP_OLD_ENGINES")),
    PREVIOUS_RELEASE("the previous release in SKEP_PREVIOUS_RELEASE", () -> isSet("SKEP_PREVIOUS_RELEASE")),

    ATTR("setfattr"),
    BUILDX("docker-buildx"),
    BUSYBOX("a static busybox", () -> exists("busybox") && !succeeds("ldd", Program.pathOf("busybox"))),
    CHROMIUM("chromium"),
    COMPOSE("docker-compose", "5", "version"),
    CONNTRACK("conntrack"),
    CURL("curl", "7.84", "--version"),
    DPKG("dpkg"),
    E2FSPROGS("mkfs.ext4"),
    FAKETIME("Debian's libfaketime", () -> hasPackage("libfaketime")),
    GIT("git", "2.32", "--version"),
    HAPROXY("haproxy", "2.6", "-v"),
    IPROUTE("ip"),
    IPTABLES("iptables"),
    KNOT("knotd and kdig", () -> exists("knotd", "kdig")),
    MARIADB(
            "Debian's mariadb-server-core and mariadb-client-core",
            () -> hasPackage("mariadb-server-core") && hasPackage("mariadb-client-core")),
    NFS(
            "Debian's nfs-ganesha-vfs, mount.nfs and modprobe",
            () -> hasPackage("nfs-ganesha-vfs") && exists("ganesha.nfsd", "mount.nfs", "modprobe")),
    NFTABLES("nft"),
    OPENSSL("openssl", "3", "version"),
    PEBBLE("pebble"),
    POSTGRESQL("Debian's postgresql", () -> hasPackage("postgresql")),
    PROCPS("ps, pgrep, kill and sysctl", () -> exists("ps", "pgrep", "kill", "sysctl")),
    PSYCOPG("Debian's python3-psycopg2", () -> hasPackage("python3-psycopg2")),
    RCLONE("rclone", "1.53", "version"),
    REGISTRY("docker-registry", "2.8", "--version"),
    RESTIC("restic", "0.14", "version"),
    RSYNC("rsync", "3.1.3", "--version"),
    SCRIPT("script"),
    SEAWEEDFS("weed", "4.18", "version"),
    SKOPEO("skopeo"),
    SQLITE("Debian's sqlite3", () -> hasPackage("sqlite3")),
    SSH("ssh", "8", "-V"),
    SSHD("sshd"),
    STRACE("strace", "5.3", "-V"),
    TMUX("tmux", "3", "-V"),
    USER_MODE_LINUX("linux.uml"),
    WIREGUARD("wg and wireguard-go", () -> exists("wg", "wireguard-go"));

    private final String description;
    private final BooleanSupplier check;

    Requirement(String description, BooleanSupplier check) {
        this.description = description;
        this.check = check;
    }

    Requirement(String program) {
        this(program, () -> exists(program));
    }

    Requirement(String program, String minimum, String versionArgument) {
        this(
                program + " " + minimum + " or later",
                () -> Program.find(program)
                        .filter(found -> found.isAtLeast(minimum, versionArgument))
                        .isPresent());
    }

    /** Disables a test if a requirement is not met. The reason names the first such requirement. */
    public static ConditionEvaluationResult evaluate(Requirement... requirements) {
        return Stream.of(requirements)
                .filter(requirement -> !requirement.check.getAsBoolean())
                .findFirst()
                .map(missing -> ConditionEvaluationResult.disabled("needs " + missing.description))
                .orElse(ConditionEvaluationResult.enabled("all requirements are met"));
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private static boolean isSet(String variable) {
        return !System.getenv().getOrDefault(variable, "").isEmpty();
    }

    private static boolean exists(String... programs) {
        return Stream.of(programs).allMatch(program -> Program.find(program).isPresent());
    }

    private static boolean succeeds(String program, String... arguments) {
        return Program.find(program).flatMap(found -> found.output(arguments)).isPresent();
    }

    /** For tests that use a package's files where Debian installs them. */
    private static boolean hasPackage(String name) {
        return Program.find("dpkg")
                .flatMap(dpkg -> dpkg.output("--status", name))
                .orElse("")
                .contains("ok installed");
    }

    private static boolean engineHasImages() {
        String address = EngineAddress.local().uri().toString();
        return succeeds(
                "docker", "--host", address, "image", "inspect", "busybox", "alpine", "web:v1", "web:v2", "crash");
    }
}
