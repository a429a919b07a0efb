package org.skep.control.server.volume;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.access.Permission;
import org.skep.control.access.UserRules;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.BackupSettingUser;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/** Changes the backup settings of volumes, and records the calling user for {@link BackupRights}. */
public final class BackupSettingsWriter {

    private static final List<BackupSetting> SETTINGS =
            List.copyOf(EnumSet.complementOf(EnumSet.of(BackupSetting.UNRECOGNIZED)));

    private static final int MAX_FORMER_USERS = 40;

    private final View view;
    private final StackScope scope;
    /** Empty for the daemon. */
    private final Optional<BackupSettingUser> caller;

    public BackupSettingsWriter(View view) {
        this.view = view;
        this.scope = ManagerStore.callerScope(view);
        this.caller = CallAuthorization.current()
                .map(call -> BackupSettingUser.newBuilder()
                        .setName(call.caller().getUser())
                        .setLocalId(call.caller().getLocalUserId())
                        .setId(view.cluster()
                                .filter(cluster -> call.caller().getSwarmUser())
                                .flatMap(cluster -> UserRules.find(
                                        cluster.getAccess(), call.caller().getUser()))
                                .map(SwarmUser::getId)
                                .orElse(""))
                        .setRole(UserRules.stored(call.check(view).role().get()))
                        .build());
    }

    /** Returns the volume with the settings of a command. An admin's retention also applies to existing snapshots. */
    public Volume save(Volume volume, VolumeBackupRequest request) {
        VolumeBackupPolicy policy = request.getPolicy();
        List<BackupSetting> named = request.getNamedList();
        RetentionGuard guard = new RetentionGuard(write(volume, policy, named::contains, Optional.empty()));
        if (!mayDeleteSnapshots()) {
            return guard.volume();
        }
        // A flag must not confirm another rule that a deploy or an operator has shortened or removed.
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        boolean lengthens = !DeletionRules.keepingRetention(policy, stored).equals(stored);
        boolean hidesShorterRule =
                (request.getPartialRetention() || lengthens) && new RetentionGuard(volume).isUnconfirmed();
        return named.contains(BackupSetting.BACKUP_SETTING_KEEP) && !hidesShorterRule
                ? guard.confirm(policy)
                : guard.confirmSchedule(policy);
    }

    /**
     * Returns the volume with the settings that a stack declares.
     *
     * @param created whether this deploy has created the volume
     * @param rollback whether the settings come from an earlier revision or from a backup
     */
    public Volume deploy(Volume deployed, VolumeSpec spec, boolean created, boolean rollback) {
        if (!spec.hasBackup()) {
            return deployed;
        }
        VolumeBackupPolicy declared = spec.getBackup();
        Volume volume = created
                ? withPolicy(deployed, VolumeBackupPolicy.getDefaultInstance()).build()
                : deployed;
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        // A removed target must fail neither a rollback nor a deploy of the settings that are in effect.
        if (!rollback && !declared.equals(stored)) {
            BackupPolicyValidator.checkStored(view, volume, declared);
        }
        // Settings without a target are for backups of the swarm, and must not end the volume's own backups.
        VolumeBackupPolicy merged = declared.getTarget().isEmpty()
                ? stored.toBuilder()
                        .clearMode()
                        .clearBefore()
                        .clearTimeout()
                        .clearMaxPause()
                        .clearExclude()
                        .clearVerify()
                        .mergeFrom(declared)
                        .build()
                : declared;
        VolumeBackupPolicy policy = rollback ? DeletionRules.keepingRetention(stored, merged) : merged;
        Optional<String> refused = scope.isLimited() && !created ? findWeakening(volume, policy) : Optional.empty();
        if (rollback) {
            // Another user may have written the earlier commands, which must not get the rights of an admin.
            return refused.isPresent()
                    ? volume
                    : write(volume, policy, setting -> false, caller.filter(user -> scope.isLimited()));
        }
        if (refused.isPresent()) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "a user who is limited to stacks cannot " + refused.get(),
                    "remove x-skep.backup from the file to keep the stored settings, or ask an admin to change them");
        }
        BackupRights rights = new BackupRights(view, volume);
        // A user who adds a schedule causes all of its work.
        boolean takesOver = !scope.isLimited() || !policy.getSchedule().equals(stored.getSchedule());
        return write(
                volume,
                policy,
                setting -> takesOver
                        || rights.userOf(setting)
                                .filter(user -> !rights.mayChangeVolume(user))
                                .isPresent(),
                caller);
    }

    /** Returns the users of one backup, whose settings may differ from the stored settings. */
    public List<BackupSettingUser> usersOfRun(Volume volume, VolumeBackupPolicy policy, List<BackupSetting> named) {
        return users(volume, policy, named::contains, Optional.empty());
    }

    public boolean mayDeleteSnapshots() {
        return caller.map(user -> Permission.MANAGE_SWARM.isGrantedTo(UserRules.role(user.getRole())))
                .orElse(true);
    }

    /** Returns the caller's name, unless the caller may delete snapshots. */
    public Optional<String> operator() {
        return caller.filter(user -> !mayDeleteSnapshots()).map(BackupSettingUser::getName);
    }

    private Optional<String> findWeakening(Volume volume, VolumeBackupPolicy next) {
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        boolean hasRules = !stored.getSchedule().isEmpty() || !DeletionRules.keepsAll(stored);
        if (next.getExclude() && !stored.getExclude()) {
            return Optional.of("exclude an existing volume from the backups of the swarm");
        }
        if (hasRules
                && !(next.getTarget().equals(stored.getTarget())
                        && next.getSchedule().equals(stored.getSchedule()))) {
            return Optional.of("change the target or the schedule of a volume's backups");
        }
        boolean restores = volume.getSpec().getRelocate() == RelocatePolicy.RESTORE;
        if (restores && next.getMode() == VolumeBackupPolicy.Mode.LIVE) {
            return Optional.of("set the mode live for a volume with the policy restore");
        }
        if (hasRules && DeletionRules.shortens(stored, next)) {
            return Optional.of("shorten the retention of a volume's backups");
        }
        List<BackupSetting> ofOthers = SETTINGS.stream()
                .filter(setting -> isSet(setting, stored)
                        && !new BackupRights(view, volume)
                                .userOf(setting)
                                .map(BackupSettingUser::getId)
                                .equals(caller.map(BackupSettingUser::getId)))
                .toList();
        if (ofOthers.stream()
                .anyMatch(setting -> setting != BackupSetting.BACKUP_SETTING_KEEP
                        && !value(setting, stored).equals(value(setting, next)))) {
            return Optional.of("change or remove another user's mode or command in a volume's backups");
        }
        return Optional.of("change the timeout or the pause limit of a schedule, or of another user's backups")
                .filter(any -> (hasRules || restores || !ofOthers.isEmpty())
                        && !(next.getTimeout().equals(stored.getTimeout())
                                && next.getMaxPause().equals(stored.getMaxPause())));
    }

    private Volume write(
            Volume volume,
            VolumeBackupPolicy policy,
            Predicate<BackupSetting> named,
            Optional<BackupSettingUser> user) {
        Volume.Builder changed = policy.equals(volume.getSpec().getBackup())
                ? volume.toBuilder()
                : withPolicy(new RetentionGuard(volume).beforeChange(), policy);
        changed.getBackupBuilder()
                .clearUsers()
                .addAllUsers(users(volume, policy, named, user))
                .clearFormerUsers()
                .addAllFormerUsers(formerUsers(volume, policy));
        return changed.build();
    }

    /**
     * A named setting gets the caller as its user, and an unchanged setting keeps its user.
     *
     * @param user the user of the other settings; empty for a command, which only repeats values that it has read
     */
    private List<BackupSettingUser> users(
            Volume volume,
            VolumeBackupPolicy policy,
            Predicate<BackupSetting> named,
            Optional<BackupSettingUser> user) {
        List<BackupSettingUser> users = new ArrayList<>();
        for (BackupSetting setting : SETTINGS) {
            if (!named.test(setting)
                    && value(setting, policy)
                            .equals(value(setting, volume.getSpec().getBackup()))) {
                new BackupRights(view, volume).userOf(setting).ifPresent(users::add);
            } else if (isSet(setting, policy)) {
                (named.test(setting) ? caller : user.or(() -> formerUser(volume, setting, policy)))
                        .ifPresent(present -> users.add(
                                present.toBuilder().setSetting(setting).build()));
            }
        }
        return users;
    }

    private static List<BackupSettingUser> formerUsers(Volume volume, VolumeBackupPolicy next) {
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        Stream<BackupSettingUser> replaced = volume.getBackup().getUsersList().stream()
                .filter(user -> !value(user.getSetting(), stored).equals(value(user.getSetting(), next)))
                .map(user -> user.toBuilder().setSettings(stored).build());
        return Stream.concat(replaced, volume.getBackup().getFormerUsersList().stream())
                .distinct()
                .limit(MAX_FORMER_USERS)
                .toList();
    }

    private static Optional<BackupSettingUser> formerUser(
            Volume volume, BackupSetting setting, VolumeBackupPolicy policy) {
        return volume.getBackup().getFormerUsersList().stream()
                .filter(user -> user.getSetting() == setting
                        && value(setting, user.getSettings()).equals(value(setting, policy)))
                .findFirst()
                .map(user -> user.toBuilder().clearSettings().build());
    }

    private static Volume.Builder withPolicy(Volume volume, VolumeBackupPolicy policy) {
        VolumeSpec.Builder spec = volume.getSpec().toBuilder().clearBackup();
        return volume.toBuilder()
                .setSpec(policy.equals(VolumeBackupPolicy.getDefaultInstance()) ? spec : spec.setBackup(policy));
    }

    private static boolean isSet(BackupSetting setting, VolumeBackupPolicy policy) {
        return !value(setting, policy).equals(value(setting, VolumeBackupPolicy.getDefaultInstance()));
    }

    private static Object value(BackupSetting setting, VolumeBackupPolicy policy) {
        return switch (setting) {
            case BACKUP_SETTING_BEFORE -> policy.getBeforeList();
            case BACKUP_SETTING_VERIFY -> policy.getVerifyList();
            case BACKUP_SETTING_MODE -> policy.getMode();
            case BACKUP_SETTING_KEEP -> policy.getKeep();
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown backup setting");
        };
    }
}
