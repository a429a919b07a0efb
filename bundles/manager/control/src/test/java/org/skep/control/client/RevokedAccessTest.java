package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.control.access.Principal;
import org.skep.control.server.volume.BackupRights;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Volume;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserCredential;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.BackupSettingUser;

/** The leader enforces a revocation, even if the calling node has an old copy of the users. */
class RevokedAccessTest extends AuthorizationTestBase {

    private void change(UnaryOperator<UserChange.Builder> change) {
        control.leader()
                .call(leader -> leader.changeUser(
                        change.apply(UserChange.newBuilder().setName("viewer")).build()));
    }

    private void listWith(String... keyIds) {
        new Principal("viewer", () -> Role.VIEWER, List.of(keyIds))
                .get(control::services)
                .list();
    }

    @Test
    void leaderChecksTheKeyOfALogin() {
        change(user -> user.setAddCredential(UserCredential.newBuilder().setFingerprint("SHA256:ca cert-authority")));
        change(user -> user.setRevokeKey("SHA256:ca serial 7"));

        listWith("SHA256:ca", "SHA256:ca serial 8");
        assertThatThrownBy(() -> listWith("SHA256:ca", "SHA256:ca serial 7")).hasMessageContaining("revoked");
        change(user -> user.setUnrevokeKey("SHA256:ca serial 7"));
        listWith("SHA256:ca", "SHA256:ca serial 7");
        change(user -> user.setRemoveCredential("SHA256:ca"));
        assertThatThrownBy(() -> listWith("SHA256:ca")).hasMessageContaining("removed");
    }

    @Test
    void settingOfALocalUserHasTheRightsThatANodeReports() {
        SwarmUser ann = SwarmUser.newBuilder()
                .setName("ann")
                .setId("first")
                .setRole(UserRole.USER_ROLE_OPERATOR)
                .build();

        assertThatCode(() -> requireRights(List.of(ann))).doesNotThrowAnyException();
        assertThat(List.of(
                        List.<SwarmUser>of(),
                        List.of(ann.toBuilder().setId("second").build()),
                        List.of(ann.toBuilder()
                                .setRole(UserRole.USER_ROLE_VIEWER)
                                .build())))
                .allSatisfy(reported ->
                        assertThatThrownBy(() -> requireRights(reported)).hasMessageContaining("was removed"));
    }

    private void requireRights(List<SwarmUser> reported) {
        for (String id : List.of("a", "b")) {
            changeNode(
                    id,
                    node -> node.getDescriptionBuilder()
                            .setFeatureLevel(FeatureLevel.KNOWN)
                            .clearLocalUsers()
                            .addAllLocalUsers(reported));
        }
        BackupSettingUser user = BackupSettingUser.newBuilder()
                .setName("ann")
                .setLocalId("first")
                .setRole(UserRole.USER_ROLE_ADMIN)
                .build();
        new BackupRights(managers.store().view(), Volume.getDefaultInstance(), List.of(user))
                .require(BackupSetting.BACKUP_SETTING_BEFORE);
    }
}
