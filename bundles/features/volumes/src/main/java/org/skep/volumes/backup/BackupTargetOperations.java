package org.skep.volumes.backup;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Annotations;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetChanges;
import org.skep.protocol.volume.BackupTargetList;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.UpdateBackupTargetRequest;
import org.skep.store.Kind;
import org.skep.store.View;
import org.skep.volumes.restic.TargetPassword;
import org.skep.volumes.restic.TargetSyntax;

/** Serves the Control API calls for backup targets. */
@Component
public record BackupTargetOperations(ManagerStore store) implements ControlMethods {
    private static final int MAX_TARGET_BYTES = 64 * 1024;

    @Activate
    public BackupTargetOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListBackupTargetsMethod(),
                call -> list(),
                part -> BackupTargetList.newBuilder().addAllTargets(part).build());
        api.addAction(ControlGrpc.getCreateBackupTargetMethod(), this::create);
        api.addUnary(ControlGrpc.getUpdateBackupTargetMethod(), this::update);
        api.addAction(ControlGrpc.getRemoveBackupTargetMethod(), call -> remove(call.getName(), call.getForce()));
    }

    List<BackupTarget> list() {
        View view = store.view();
        // An option can have a login, as in sftp.command.
        boolean admin = CallAuthorization.isAdmin(view);
        return new BackupTargets(view)
                .list().stream()
                        .map(target -> admin
                                ? target
                                : target.toBuilder().clearOptions().build())
                        .toList();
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
        NameValidator.checkFileLike("backup target", target.getName());
        TargetSyntax.validate(target);
        String secretName = BackupTargets.secretName(target.getName());
        store.update(tx -> {
            if (tx.secrets().named(secretName).isPresent()) {
                throw ControlErrors.nameConflict("backup target", target.getName());
            }
            StoredBackupTarget.Builder stored = StoredBackupTarget.newBuilder()
                    .setTarget(target)
                    .setPassword(password(tx, request.getPasswordSecret()));
            if (!request.getEnvSecret().isEmpty()) {
                stored.putAllVariables(variables(tx, request.getEnvSecret()));
            }
            tx.create(Secret.newBuilder()
                    .setId(Ids.random())
                    .setInternal(true)
                    .setSpec(SecretSpec.newBuilder()
                            .setAnnotations(Annotations.newBuilder().setName(secretName))
                            .setData(encode(stored.build())))
                    .build());
            return null;
        });
    }

    BackupTargetChanges update(UpdateBackupTargetRequest request) {
        store.requireLeader();
        return store.update(tx -> {
            BackupTargets targets = new BackupTargets(tx);
            StoredBackupTarget before = targets.get(request.getName());
            StoredBackupTarget.Builder changed = before.toBuilder();
            if (!request.getPasswordSecret().isEmpty()) {
                changed.setPassword(password(tx, request.getPasswordSecret()));
            }
            if (!request.getEnvSecret().isEmpty()) {
                changed.clearVariables().putAllVariables(variables(tx, request.getEnvSecret()));
            }
            request.getOptionsMap().forEach((key, value) -> {
                if (value.isEmpty()) {
                    changed.getTargetBuilder().removeOptions(key);
                } else {
                    changed.getTargetBuilder().putOptions(key, value);
                }
            });
            StoredBackupTarget after = changed.build();
            TargetSyntax.validate(after.getTarget());
            if (!request.getDryRun() && !after.equals(before)) {
                Secret.Builder secret = targets.secret(request.getName()).toBuilder();
                secret.getSpecBuilder().setData(encode(after));
                tx.update(secret.build());
            }
            return BackupTargetChanges.newBuilder()
                    .setPassword(!after.getPassword().equals(before.getPassword()))
                    .setVariables(!after.getVariablesMap().equals(before.getVariablesMap()))
                    .build();
        });
    }

    private static ByteString encode(StoredBackupTarget target) {
        if (target.getSerializedSize() > MAX_TARGET_BYTES) {
            throw invalid("the backup target and its secrets exceed " + MAX_TARGET_BYTES + " bytes", "");
        }
        return target.toByteString();
    }

    private static String password(View view, String secret) {
        return TargetPassword.of(read(view, secret), "secret " + secret);
    }

    private static Map<String, String> variables(View view, String secret) {
        return TargetSyntax.variables(read(view, secret), "secret " + secret);
    }

    public void remove(String name, boolean force) {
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
                        "run \"backup unschedule --volume VOLUME\" first, or use --force");
            }
            if (!force) {
                requireNoSchedule(tx, name, "backup", "backup unschedule --target");
                requireNoSchedule(tx, name, "verify", "backup unschedule --verify --target");
            }
            tx.delete(Kind.SECRET, secret.getId());
            return null;
        });
    }

    /** Reads the resources of the bundle {@code org.skep.backups}, whose schedules also count while it is stopped. */
    private static void requireNoSchedule(View view, String target, String job, String command) {
        if (view.pluginResources()
                .get(PluginResources.id("org.skep.backups", "settings", job + "/" + target))
                .isPresent()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "backup target " + target + " is in use by a schedule",
                    "run \"" + command + " " + target + "\" first, or use --force");
        }
    }

    private static byte[] read(View view, String secret) {
        ContentReader<Secret> secrets = new ContentReader<>(ContentKind.SECRET, view);
        StoredContent first = ReferenceResolver.resolve("secret", secret, secrets.firstVersions(), StoredContent::name);
        return secrets.newest(first).data().toByteArray();
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
