package org.skep.backups.repository;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.backup.file.Backup;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.DatabaseWarning;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginValues;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/**
 * The state in a backup. The state's only {@link SavedState} and its {@link SavedVolume}s describe the backup itself.
 *
 * @param id the ID of the snapshot in the repository of the state
 */
public record BackupContent(String id, Backup state) {

    private static final String OWNER = "org.skep.backups";

    public View objects() {
        return state.objects();
    }

    public SavedState description() {
        return resources(SavedState.TYPE).get(0);
    }

    public List<SavedVolume> volumes() {
        return resources(SavedVolume.TYPE);
    }

    public Optional<SavedVolume> snapshotOf(Volume volume) {
        return objects()
                .pluginResources()
                .get(PluginResources.id(
                        OWNER,
                        SavedVolume.TYPE.kind(),
                        SavedVolume.key(description().target(), volume.getId())))
                .map(resource ->
                        PluginResources.decode(resource, SavedVolume.TYPE).value());
    }

    public <T extends Record> List<T> resources(ResourceType<T> type) {
        return objects().pluginResources().withIdPrefix(PluginResources.prefix(OWNER, type.kind())).stream()
                .map(resource -> PluginResources.decode(resource, type).value())
                .toList();
    }

    public Backup withObjects(Stream<ObjectChange> objects) {
        return Backup.of(state.madeAt(), state.madeBy(), state.version(), objects.toList());
    }

    /** Returns whether the object is a resource of this plug-in that does not apply to a restored swarm. */
    public static boolean isTransient(ObjectChange object) {
        PluginResource resource = object.getPluginResource();
        return resource.getOwner().equals(OWNER)
                && Stream.of(BackupJob.SETTINGS, DatabaseWarning.TYPE, RestoreOptOut.TYPE)
                        .noneMatch(type -> type.kind().equals(resource.getKind()));
    }

    public static <T extends Record> ObjectChange resource(ResourceType<T> type, String name, T value) {
        return ObjectChange.newBuilder()
                .setAction(ChangeAction.CHANGE_ACTION_CREATE)
                .setPluginResource(
                        PluginResources.newBuilder(OWNER, type.kind(), name).setValue(PluginValues.encode(value)))
                .build();
    }

    @Override
    public String toString() {
        return "backup " + DeletionRules.shortId(id) + " of " + state.madeAt().truncatedTo(ChronoUnit.SECONDS);
    }
}
