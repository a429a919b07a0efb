package org.skep.volumes.backup;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Annotations;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetList;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.store.Kind;
import org.skep.store.View;

/** Serves the Control API calls for backup targets. */
@Component
public record BackupTargetOperations(ManagerStore store) implements ControlMethods {
    private static final int MAX_TARGET_BYTES = 64 * 1024;
    private static final Pattern REPOSITORY = Pattern.compile("(/|sftp:[^-\\p{Cntrl}]|s3:[^\\p{Cntrl}])[^\\p{Cntrl}]*");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("^s3:[^@]*@|^sftp://[^/@]*:[^/@]*@");
    private static final Pattern OPTION = Pattern.compile("[a-z0-9]+\\.[a-z0-9-]+");
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*=[^\\x00]*");

    @Activate
    public BackupTargetOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(ControlGrpc.getListBackupTargetsMethod(), call -> list(), part -> BackupTargetList.newBuilder()
                .addAllTargets(part)
                .build());
        api.addAction(ControlGrpc.getCreateBackupTargetMethod(), this::create);
        api.addAction(ControlGrpc.getRemoveBackupTargetMethod(), call -> remove(call.getName(), call.getForce()));
    }

    List<BackupTarget> list() {
        return new BackupTargets(store.view()).list();
    }

    /**
     * Copies the values of the secrets. A reference would let an operator, who may update secrets, change the
     * environment of a program that runs on the host.
     */
    void create(CreateBackupTargetRequest request) {
        store.requireLeader();
        BackupTarget target = request.getTarget().toBuilder()
                .clearVariableNames()
                .clearCreatedAt()
                .build();
        validate(target);
        String secretName = BackupTargets.secretName(target.getName());
        store.update(tx -> {
            if (tx.secrets().named(secretName).isPresent()) {
                throw ControlErrors.nameConflict("backup target", target.getName());
            }
            StoredBackupTarget stored = StoredBackupTarget.newBuilder()
                    .setTarget(target)
                    .setPassword(password(tx, request.getPasswordSecret()))
                    .putAllVariables(variables(tx, request.getEnvSecret()))
                    .build();
            if (stored.getSerializedSize() > MAX_TARGET_BYTES) {
                throw invalid("the backup target and its secrets exceed " + MAX_TARGET_BYTES + " bytes", "");
            }
            tx.create(Secret.newBuilder()
                    .setId(Ids.random())
                    .setInternal(true)
                    .setSpec(SecretSpec.newBuilder()
                            .setAnnotations(Annotations.newBuilder().setName(secretName))
                            .setData(stored.toByteString()))
                    .build());
            return null;
        });
    }

    void remove(String name, boolean force) {
        store.update(tx -> {
            Secret secret = new BackupTargets(tx).secret(name);
            List<String> volumes = tx.volumes().all().stream()
                    .filter(volume -> volume.getSpec().getBackup().getTarget().equals(name))
                    .map(Names::of)
                    .sorted()
                    .toList();
            if (!force && !volumes.isEmpty()) {
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "backup target " + name + " is in use by these volumes: " + String.join(", ", volumes),
                        "run \"volume backup --no-schedule VOLUME\" first, or use --force");
            }
            tx.delete(Kind.SECRET, secret.getId());
            return null;
        });
    }

    private static void validate(BackupTarget target) {
        NameValidator.checkFileLike("backup target", target.getName());
        // Check this first, because the next message repeats the repository.
        if (URL_WITH_PASSWORD.matcher(target.getRepository()).find()) {
            throw invalid(
                    "the repository must not contain credentials", "use --env-secret for S3, and an SSH key for SFTP");
        }
        if (!REPOSITORY.matcher(target.getRepository()).matches()) {
            throw invalid(
                    "invalid repository \"" + ErrorValues.sanitize(target.getRepository()) + "\"",
                    "use an absolute path, sftp:USER@HOST:PATH or s3:URL/BUCKET");
        }
        target.getOptionsMap().forEach((key, value) -> {
            if (!OPTION.matcher(key).matches() || value.indexOf('\0') >= 0) {
                throw invalid(
                        "invalid restic option \"" + ErrorValues.sanitize(key) + "\"",
                        "\"restic options\" lists the options");
            }
        });
    }

    /** Strips white space, as restic does with a password file. */
    private static String password(View view, String secret) {
        String password = read(view, secret).strip();
        if (password.isEmpty() || password.indexOf('\0') >= 0) {
            throw invalid("secret " + secret + " does not contain a password", "the password must be text");
        }
        return password;
    }

    private static Map<String, String> variables(View view, String secret) {
        Map<String, String> variables = new HashMap<>();
        List<String> lines =
                secret.isEmpty() ? List.of() : read(view, secret).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String position = "line " + (i + 1) + " of secret " + secret;
            if (!VARIABLE.matcher(line).matches()) {
                throw invalid(position + " is not NAME=VALUE", "");
            }
            if (line.startsWith("RESTIC_PASSWORD") || line.startsWith("RESTIC_REPOSITORY")) {
                throw invalid(position + " sets the password or repository", "use --password-secret and --repository");
            }
            int separator = line.indexOf('=');
            variables.put(line.substring(0, separator), line.substring(separator + 1));
        }
        return variables;
    }

    private static String read(View view, String secret) {
        ContentReader<Secret> secrets = new ContentReader<>(ContentKind.SECRET, view);
        StoredContent first = ReferenceResolver.resolve("secret", secret, secrets.firstVersions(), StoredContent::name);
        ByteString data = secrets.newest(first).data();
        if (!data.isValidUtf8()) {
            throw invalid("secret " + secret + " is not UTF-8 text", "");
        }
        return data.toStringUtf8();
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
