package org.skep.plugin.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.ErrorCodes;
import org.skep.api.command.Role;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.Swarm;
import org.skep.backup.file.Backup;
import org.skep.control.LeaderStub;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.control.client.ControlClient;
import org.skep.control.client.InMemoryManagers;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.control.RevisionList;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.extension.PluginWrite;
import org.skep.protocol.extension.PurgePluginRequest;
import org.skep.protocol.extension.SetPluginSettingsRequest;
import org.skep.protocol.revision.Requester;
import org.skep.stacks.StacksFixture;
import org.skep.store.testing.ManualLoops;

/** Tests the transactions and settings of plug-ins through a manager that is not the leader. */
@Timeout(120)
class ExtensionCallsTest {

    public record Note(String text) {}

    private static final String OWNER = "org.skep.notes";
    private static final ResourceType<Note> NOTES = ResourceType.of("note", Note.class);
    private static final Setting URL = new Setting("url", "", "The URL", true);
    private static final Setting SIZE = new Setting("size", "5", "The size", false);

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");
    private final ControlClient control = managers.get("b").control;
    private final ExtensionRegistry extensions = new ExtensionRegistry();
    private final Swarm swarm = swarm(OWNER);

    @BeforeEach
    void start() {
        managers.electLeader("a");
        LocalControlFixture leader = managers.get("a").local;
        StacksFixture.install(leader);
        StacksFixture.install(managers.get("b").local);
        leader.methods()
                .bindProvider(new ExtensionOperations(
                        leader.store(), extensions, new PlacementStrategyRegistry(), leader.drivers()));
        for (Role role : List.of(Role.VIEWER, Role.OPERATOR)) {
            control.leader()
                    .call(stub -> stub.changeUser(UserChange.newBuilder()
                            .setName(user(role).user())
                            .setAdd(SwarmUser.newBuilder().setRole(UserRules.stored(role)))
                            .build()));
        }
        extensions.addSettings(this, OWNER, new Settings() {
            @Override
            public List<Setting> settings() {
                return List.of(URL, SIZE);
            }

            @Override
            public void validate(Setting setting, String value) {
                if (value.contains(" ")) {
                    throw new IllegalArgumentException(value);
                }
            }
        });
    }

    @AfterEach
    void stop() {
        managers.close();
    }

    private Swarm swarm(String owner) {
        ManagerStore store = managers.get("b").local.store();
        return new PluginSwarm(
                owner,
                new SwarmContext(store, new PluginWatches(new ManualLoops()), ids -> Map.of(), InstantSource.system()),
                new RemoteLeaderAccess(store, control));
    }

    private static Principal user(Role role) {
        return new Principal(role.name().toLowerCase(Locale.ROOT), () -> role);
    }

    private static SetPluginSettingsRequest.Builder settings() {
        return SetPluginSettingsRequest.newBuilder().setPlugin("notes");
    }

    @Test
    void pluginsSeeAndChangeOnlyTheirOwnResources() throws Exception {
        swarm.update(tx -> tx.put(NOTES, "a", new Note("mine")));

        assertThat(swarm("org.skep.note").view().resources(NOTES)).isEmpty();
        assertRefused(
                "FORBIDDEN",
                "cannot change the resource",
                () -> control.leader()
                        .call(stub -> stub.commitPluginTransaction(PluginTransaction.newBuilder()
                                .setOwner("org.example")
                                .addWrites(PluginWrite.newBuilder().setDelete(OWNER + "/note/a"))
                                .build())));
        assertThat(swarm.localView().get(NOTES, "a")).contains(new Note("mine"));
        assertThat(control.plugins().status("notes").getResources()).isEqualTo(1);
    }

    @Test
    void changesRequireAnOperatorAndNameTheUserAndThePlugin() throws Exception {
        String id = control.services()
                .create(ManagerFixture.spec("web"), Requester.getDefaultInstance())
                .getId();
        Principal.Work<String, RuntimeException> setLabel = () -> swarm.compute(tx -> {
            tx.setLabel(id, "key", Optional.of("value"));
            return tx.id();
        });

        assertRefused(
                "FORBIDDEN", "needs the role operator", () -> user(Role.VIEWER).run(setLabel));
        user(Role.OPERATOR).run(setLabel);

        assertThat(control.leader()
                        .list(
                                leader -> leader.getServiceHistory(LeaderStub.reference("web")),
                                RevisionList::getRevisionsList)
                        .get(0)
                        .getBy())
                .isEqualTo(Requester.newBuilder()
                        .setUser("operator")
                        .setPlugin(OWNER)
                        .build());
    }

    @Test
    void statusOmitsSecretSettings() throws Exception {
        control.leader()
                .call(leader -> leader.setPluginSettings(settings()
                        .putValues("url", "confidential")
                        .putValues("size", "7")
                        .build()));

        assertThat(swarm.view().setting(URL)).isEqualTo("confidential");
        assertThat(control.plugins().status(OWNER).getSettingsList())
                .extracting(setting -> setting.getName() + "=" + setting.getValue() + " " + setting.getIsDefault())
                .containsExactly("size=7 false", "url= false");

        control.leader()
                .call(leader ->
                        leader.setPluginSettings(settings().addResets("size").build()));
        assertThat(swarm.view().setting(SIZE)).isEqualTo("5");
    }

    @Test
    void invalidSettingChangesNothing() throws Exception {
        assertRefused(
                "INVALID_SETTING",
                "one of size, url",
                () -> control.leader()
                        .call(leader -> leader.setPluginSettings(settings()
                                .putValues("size", "7")
                                .addResets("other")
                                .build())));
        assertThatThrownBy(() -> control.leader()
                        .call(leader -> leader.setPluginSettings(
                                settings().putValues("url", "confidential text").build())))
                .hasMessageContaining("rejected the value of url")
                .hasMessageNotContaining("confidential");
        assertRefused(
                "FORBIDDEN",
                "needs the role admin",
                () -> user(Role.OPERATOR).run(() -> {
                    control.leader()
                            .call(leader -> leader.setPluginSettings(
                                    settings().putValues("size", "7").build()));
                    return null;
                }));
        assertRefused(
                ErrorCodes.NOT_FOUND, "no such plugin", () -> control.plugins().status("other"));

        assertThat(swarm.view().setting(SIZE)).isEqualTo("5");
    }

    @Test
    void purgeDeletesOnlyTheResourcesOfARemovedPlugin() throws Exception {
        Swarm removed = swarm("org.skep.note");
        removed.update(tx -> tx.put(NOTES, "a", new Note("old")));
        swarm.update(tx -> tx.put(NOTES, "a", new Note("mine")));

        assertRefused(
                ErrorCodes.IN_USE,
                "running on the leader",
                () -> control.leader()
                        .call(leader -> leader.purgePlugin(
                                PurgePluginRequest.newBuilder().setPlugin(OWNER).build())));
        assertRefused(
                "FORBIDDEN",
                "needs the role admin",
                () -> user(Role.OPERATOR).run(() -> {
                    control.leader()
                            .call(leader -> leader.purgePlugin(PurgePluginRequest.newBuilder()
                                    .setPlugin("org.skep.note")
                                    .build()));
                    return null;
                }));
        control.leader()
                .call(leader -> leader.purgePlugin(PurgePluginRequest.newBuilder()
                        .setPlugin("org.skep.note")
                        .build()));

        assertThat(removed.view().resources(NOTES)).isEmpty();
        assertThat(swarm.view().get(NOTES, "a")).contains(new Note("mine"));
        assertRefused(
                ErrorCodes.NOT_FOUND,
                "no data is stored",
                () -> control.leader()
                        .call(leader -> leader.purgePlugin(PurgePluginRequest.newBuilder()
                                .setPlugin("org.skep.note")
                                .build())));
    }

    @Test
    void restoreCreatesOnlyMissingResources() throws Exception {
        swarm.update(tx -> {
            tx.put(NOTES, "changed", new Note("old"));
            tx.put(NOTES, "removed", new Note("old"));
            tx.event("test", "", Map.of());
        });
        Backup backup = control.backups().take("b", "1");
        swarm.update(tx -> {
            tx.put(NOTES, "changed", new Note("new"));
            tx.delete(NOTES, "removed");
        });

        control.backups().restore(backup, false, Requester.getDefaultInstance());

        assertThat(backup.summary()).isEqualTo("2 nodes, 2 plugin resources");
        assertThat(swarm.view().resources(NOTES))
                .extracting(note -> note.name() + " " + note.value().text())
                .containsExactly("changed new", "removed old");
    }

    @Test
    void restoreCreatesNoResourcesOfPluginThatOptedOutAfterTheBackup() throws Exception {
        Swarm other = swarm("org.skep.note");
        swarm.update(tx -> tx.put(NOTES, "removed", new Note("old")));
        other.update(tx -> tx.put(NOTES, "removed", new Note("old")));
        Backup backup = control.backups().take("b", "1");
        swarm.update(tx -> {
            tx.delete(NOTES, "removed");
            RestoreOptOut.store(tx);
        });
        other.update(tx -> tx.delete(NOTES, "removed"));

        control.backups().restore(backup, false, Requester.getDefaultInstance());

        assertThat(swarm.view().resources(NOTES)).isEmpty();
        assertThat(other.view().resources(NOTES)).hasSize(1);
    }
}
