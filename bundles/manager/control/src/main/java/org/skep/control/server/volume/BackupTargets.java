package org.skep.control.server.volume;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Comparator;
import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Reads backup targets. Each target is an internal secret, so that its credentials are stored like other secrets. */
public record BackupTargets(View view) {
    /** The name of a user's secret cannot contain a colon. */
    private static final String SECRET_PREFIX = "backup-target:";

    private static final TableIndex<Secret> TARGETS = TableIndex.matching(
            secret -> secret.getInternal() && Names.of(secret).startsWith(SECRET_PREFIX));

    public static String secretName(String target) {
        return SECRET_PREFIX + target;
    }

    /** Returns the targets without their credentials. */
    public List<BackupTarget> list() {
        return view.secrets().by(TARGETS).stream()
                .map(BackupTargets::describe)
                .sorted(Comparator.comparing(BackupTarget::getName))
                .toList();
    }

    public StoredBackupTarget get(String target) {
        return parse(secret(target));
    }

    public Secret secret(String target) {
        return view.secrets()
                .named(secretName(target))
                .filter(secret -> Names.of(secret).equals(secretName(target)))
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NOT_FOUND,
                        "no such backup target: " + ErrorValues.sanitize(target),
                        "\"backup-target ls\" lists the targets"));
    }

    private static BackupTarget describe(Secret secret) {
        StoredBackupTarget stored = parse(secret);
        return stored.getTarget().toBuilder()
                .addAllVariableNames(
                        stored.getVariablesMap().keySet().stream().sorted().toList())
                .setCreatedAt(secret.getMeta().getCreatedAt())
                .build();
    }

    private static StoredBackupTarget parse(Secret secret) {
        try {
            return StoredBackupTarget.parseFrom(secret.getSpec().getData());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored " + Names.of(secret) + " is damaged", e);
        }
    }
}
