package org.skep.control.server.volume;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.control.Stacks;
import org.skep.control.access.Permission;
import org.skep.control.access.UserRules;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.BackupSettingUser;
import org.skep.store.View;

/** Checks the current rights of the users who chose the backup settings of a volume. */
public record BackupRights(View view, Volume volume, List<BackupSettingUser> users) {

    /** Checks the users of the stored settings. */
    public BackupRights(View view, Volume volume) {
        this(view, volume, volume.getBackup().getUsersList());
    }

    public Optional<BackupSettingUser> userOf(BackupSetting setting) {
        return users.stream().filter(user -> user.getSetting() == setting).findFirst();
    }

    /** Fails unless the setting's user may still change the volume. */
    public void require(BackupSetting setting) {
        Optional<BackupSettingUser> user = userOf(setting);
        if (user.isPresent() && !mayChangeVolume(user.get())) {
            throw forbidden(
                    setting,
                    "user '" + user.get().getName()
                            + "', who chose it, was removed or may no longer change the volume");
        }
    }

    /** Also fails unless the user may use the tasks. Without a known user, only the volume's stack is allowed. */
    public void require(BackupSetting setting, List<Task> tasks) {
        require(setting);
        StackScope scope = userOf(setting)
                .map(user -> UserRules.scope(access(), user.getName()))
                .orElse(stack().isEmpty() ? StackScope.ALL : new StackScope(List.of(stack())));
        if (!tasks.stream().allMatch(task -> scope.includes(Stacks.nameOf(task.getServiceAnnotations())))) {
            throw forbidden(setting, "it would affect a task outside the stacks " + scope);
        }
    }

    boolean mayChangeVolume(BackupSettingUser user) {
        Optional<Role> current = user.getId().isEmpty()
                ? UserRules.localRole(view.nodes().all(), user.getName(), user.getLocalId())
                : UserRules.find(access(), user.getName())
                        .filter(found -> found.getId().equals(user.getId()))
                        .map(found -> UserRules.role(found.getRole()));
        Role role = UserRules.lower(UserRules.role(user.getRole()), current.orElse(Role.VIEWER));
        StackScope scope = UserRules.scope(access(), user.getName());
        return Permission.MANAGE_VOLUMES.isGrantedTo(role)
                && scope.includes(stack())
                && (Permission.HOST_ACCESS.isGrantedTo(role)
                        || !new HostAccessPolicy(view, scope).isPrivilegedVolume(Names.of(volume)));
    }

    /** Describes the effect of the user's removal, if the user has chosen a setting. */
    public Optional<String> describeSettingsOf(String userId) {
        return users.stream()
                .filter(user -> user.getId().equals(userId))
                .map(user -> name(user.getSetting()))
                .reduce((first, second) -> first + ", " + second)
                .map(names -> "backups or restore tests of volume " + Names.of(volume)
                        + " fail until another user sets these backup settings again: " + names);
    }

    private static String name(BackupSetting setting) {
        return setting.name().substring("BACKUP_SETTING_".length()).toLowerCase(Locale.ROOT);
    }

    private SwarmAccess access() {
        return view.cluster().orElse(Cluster.getDefaultInstance()).getAccess();
    }

    private String stack() {
        return Stacks.nameOf(volume.getSpec().getAnnotations());
    }

    private SkepException forbidden(BackupSetting setting, String cause) {
        String name = name(setting);
        return SkepException.state(
                ErrorCodes.FORBIDDEN,
                "cannot apply the backup setting \"" + name + "\": " + cause,
                "as an admin, review the setting, and set it again with a deploy or with \""
                        + (setting == BackupSetting.BACKUP_SETTING_KEEP
                                ? "backup schedule --volume "
                                : "volume update ")
                        + Names.of(volume) + "\"");
    }
}
