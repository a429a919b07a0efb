package org.skep.plugin.host;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.control.support.ErrorValues;
import org.skep.plugin.host.ExtensionRegistry.DeclaredSetting;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.SettingStatus;
import org.skep.store.Kind;
import org.skep.store.View;

/** Reads and changes the settings of one plug-in. */
public record PluginSettings(String owner, ExtensionRegistry registry) {

    private static final int MAX_VALUE_BYTES = 64 << 10;

    /** Returns the declared settings, and stored settings that no running plug-in declares. Omits secret values. */
    List<SettingStatus> list(View view) {
        Map<String, SettingStatus.Builder> byName = new TreeMap<>();
        registry.settings(owner)
                .forEach((name, declared) -> byName.put(
                        name,
                        SettingStatus.newBuilder()
                                .setName(name)
                                .setValue(declared.setting().defaultValue())
                                .setSecret(declared.setting().secret())
                                .setIsDefault(true)
                                .setHelp(declared.setting().help())));
        for (PluginResource stored :
                view.pluginResources().withIdPrefix(PluginResources.prefix(owner, PluginResources.SETTING))) {
            SettingStatus.Builder status = byName.computeIfAbsent(
                    stored.getName(), name -> SettingStatus.newBuilder().setName(name));
            status.setIsDefault(false)
                    .setValue(stored.getValue().getText())
                    .setSecret(status.getSecret() || stored.getValue().hasSecret());
        }
        return byName.values().stream()
                .map(status -> (status.getSecret() ? status.clearValue() : status).build())
                .toList();
    }

    /** Changes all settings or none. The plug-in validates the values before the transaction. */
    public void change(ManagerStore store, Map<String, String> values, List<String> resets) {
        Map<String, DeclaredSetting> declared = registry.settings(owner);
        List<PluginResource> resources = new ArrayList<>();
        values.forEach((name, value) -> {
            if (!declared.containsKey(name)) {
                throw unknownSetting(name, declared.keySet());
            }
            if (resets.contains(name)) {
                throw SkepException.user("INVALID_SETTING", "cannot both set and reset " + name, "");
            }
            validate(declared.get(name), value);
            PluginResource.Builder resource = PluginResources.newBuilder(owner, PluginResources.SETTING, name);
            if (declared.get(name).setting().secret()) {
                resource.getValueBuilder().setSecret(value);
            } else {
                resource.getValueBuilder().setText(value);
            }
            resources.add(resource.build());
        });
        store.update(tx -> {
            for (String name : new TreeSet<>(resets)) {
                String id = PluginResources.id(owner, PluginResources.SETTING, name);
                if (!declared.containsKey(name) && tx.pluginResources().get(id).isEmpty()) {
                    throw unknownSetting(name, declared.keySet());
                }
                tx.delete(Kind.PLUGIN_RESOURCE, id);
            }
            resources.forEach(resource -> PluginCommitter.put(tx, resource));
            return null;
        });
    }

    private void validate(DeclaredSetting declared, String value) {
        String name = declared.setting().name();
        if (value.getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_BYTES) {
            throw SkepException.user(
                    "INVALID_SETTING",
                    "the value of " + name + " is too long",
                    "at most " + MAX_VALUE_BYTES + " bytes");
        }
        try {
            declared.validator().validate(declared.setting(), value);
        } catch (SkepException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            // The message of an unexpected exception may contain the value.
            String cause = declared.setting().secret() ? e.getClass().getName() : ErrorValues.sanitize(e.toString());
            throw SkepException.user(
                    "INVALID_SETTING", "plugin " + owner + " rejected the value of " + name + ": " + cause, "");
        }
    }

    private SkepException unknownSetting(String name, Set<String> known) {
        return SkepException.user(
                "INVALID_SETTING",
                "plugin " + owner + " has no setting \"" + ErrorValues.sanitize(name) + "\"",
                known.isEmpty()
                        ? "the plugin has no settings, or is not running on the leader"
                        : "one of " + String.join(", ", known));
    }
}
