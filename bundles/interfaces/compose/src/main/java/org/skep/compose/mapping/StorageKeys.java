package org.skep.compose.mapping;

import java.util.List;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.RewritingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.FileTarget;
import org.skep.protocol.Mount;
import org.skep.protocol.value.ByteSize;

/** The service keys for volumes, tmpfs mounts, secrets and configs. */
final class StorageKeys {

    private static final String SHM_PATH = "/dev/shm";

    private static final ValueParser<List<String>> TMPFS =
            RewritingParser.oneOrMany(new ListParser<>(ScalarParser.STRING, StorageKeys::tmpfsTarget));

    static final List<SchemaKey<ComposeServiceDraft>> ALL = List.of(
            SchemaKey.of(
                    "volumes",
                    MountKeys.PARSER,
                    StorageKeys::addMounts,
                    "`VOLUME:/PATH` or `./DIRECTORY:/PATH`, optionally with `:ro`. A bind mount uses the directory on the task's"
                            + " host. A new replica creates a missing directory."),
            SchemaKey.withPath(
                    "tmpfs",
                    TMPFS,
                    StorageKeys::addTmpfsMounts,
                    "Paths of tmpfs mounts, optionally with options such as `:size=64m,mode=1777,exec`."),
            SchemaKey.of("shm_size", ScalarParser.SIZE, StorageKeys::setShmSize, "Size of `/dev/shm`."),
            SchemaKey.of(
                    "secrets",
                    FileReferenceKeys.SECRETS,
                    StorageKeys::addSecrets,
                    "Secrets to mount as files in `/run/secrets`, or to set as environment variables."),
            SchemaKey.of(
                    "configs",
                    FileReferenceKeys.CONFIGS,
                    StorageKeys::addConfigs,
                    "Configs to mount as files. Entries have the same keys as `secrets`."),
            SchemaKey.rejected(
                    "volumes_from",
                    "a swarm service cannot mount the volumes of another container; use named volumes"));

    private StorageKeys() {}

    private static void addMounts(ComposeServiceDraft service, List<MountDraft> mounts) {
        mounts.forEach(mount -> mount.build(service.project()).ifPresent(service::addMount));
    }

    private static Object tmpfsTarget(YamlNode entry) {
        return entry instanceof Scalar scalar ? scalar.text().split(":", 2)[0] : entry.position();
    }

    /**
     * Implements {@code shm_size} as a tmpfs mount at {@code /dev/shm}. An explicit mount at that path takes
     * precedence, as in Docker Engine.
     */
    private static void setShmSize(ComposeServiceDraft service, long size) {
        if (service.container().getMountsList().stream()
                .noneMatch(mount -> mount.getTarget().equals(SHM_PATH))) {
            service.addMount(tmpfs(SHM_PATH)
                    .setTmpfsOptions(Mount.TmpfsOptions.newBuilder().setSizeBytes(size))
                    .build());
        }
    }

    private static Mount.Builder tmpfs(String target) {
        return Mount.newBuilder().setType(Mount.Type.TMPFS).setTarget(target);
    }

    private static void addTmpfsMounts(ComposeServiceDraft service, List<String> entries, ValuePath where) {
        for (String entry : entries) {
            int colon = entry.indexOf(':');
            Mount.Builder mount = tmpfs(colon < 0 ? entry : entry.substring(0, colon));
            for (String option :
                    colon < 0 ? new String[0] : entry.substring(colon + 1).split(",")) {
                applyTmpfsOption(option, mount, where);
            }
            service.addMount(mount.build());
        }
    }

    private static void applyTmpfsOption(String option, Mount.Builder mount, ValuePath where) {
        String value = option.substring(option.indexOf('=') + 1);
        if (option.startsWith("size=")) {
            mount.getTmpfsOptionsBuilder().setSizeBytes(ByteSize.parse(value));
        } else if (option.matches("mode=[0-7]{1,5}")) {
            mount.getTmpfsOptionsBuilder().setMode(Integer.parseInt(value, 8));
        } else if (option.equals("ro")) {
            mount.setReadonly(true);
        } else if (option.matches("exec|suid|dev|noatime|nodiratime|(uid|gid|nr_inodes)=[0-9]{1,10}")) {
            String earlierOptions = mount.getTmpfsOptions().getOptions();
            mount.getTmpfsOptionsBuilder()
                    .setOptions(earlierOptions.isEmpty() ? option : earlierOptions + "," + option);
        } else if (!List.of("rw", "nosuid", "nodev", "noexec").contains(option)) {
            where.warn("the option " + ProblemCollector.quote(option)
                    + " has no effect: use size, mode, uid, gid, nr_inodes, exec, suid or dev");
        }
    }

    private static void addSecrets(ComposeServiceDraft service, List<FileReferenceKeys.Entry> entries) {
        for (FileReferenceKeys.Entry entry : entries) {
            service.project()
                    .findSecret(entry.source(), entry.where())
                    .ifPresent(secret -> service.container()
                            .addSecretsBuilder()
                            .setSecretName(secret.spec().getAnnotations().getName())
                            .setEnv(entry.env())
                            .setFile(entry.env().isEmpty() ? fileTarget(entry) : FileTarget.getDefaultInstance()));
        }
    }

    private static void addConfigs(ComposeServiceDraft service, List<FileReferenceKeys.Entry> entries) {
        for (FileReferenceKeys.Entry entry : entries) {
            if (!entry.env().isEmpty()) {
                entry.where().error("x-skep.env is only for secrets: set the variable under environment");
            }
            service.project()
                    .findConfig(entry.source(), entry.where())
                    .ifPresent(config -> service.container()
                            .addConfigsBuilder()
                            .setConfigName(config.spec().getAnnotations().getName())
                            .setFile(fileTarget(entry)));
        }
    }

    private static FileTarget fileTarget(FileReferenceKeys.Entry entry) {
        return entry.file().getName().isEmpty()
                ? entry.file().toBuilder().setName(entry.source()).build()
                : entry.file();
    }
}
