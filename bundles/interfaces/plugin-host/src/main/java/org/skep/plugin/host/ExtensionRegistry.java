package org.skep.plugin.host;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.protocol.extension.ControllerStatus;

/**
 * The controllers and settings of the plug-ins on this node. {@link ExtensionHost} fills the registry. The registry has
 * no references to plug-ins of its own, because the Control API depends on the registry and plug-ins depend on the
 * Control API. Thread-safe.
 */
@Component(service = ExtensionRegistry.class)
public final class ExtensionRegistry {

    private final Map<Object, ControllerRunner> runners = new ConcurrentHashMap<>();
    private final Map<Object, List<DeclaredSetting>> settings = new ConcurrentHashMap<>();

    /** A setting, and the service that validates the setting's values. */
    public record DeclaredSetting(String owner, Setting setting, Settings validator) {}

    /** @param key identifies the registration */
    void addRunner(Object key, ControllerRunner runner) {
        runners.put(key, runner);
    }

    Optional<ControllerRunner> removeRunner(Object key) {
        return Optional.ofNullable(runners.remove(key));
    }

    List<ControllerRunner> runners() {
        return List.copyOf(runners.values());
    }

    /** @param key identifies the registration */
    public void addSettings(Object key, String owner, Settings declaration) {
        settings.put(
                key,
                List.copyOf(declaration.settings()).stream()
                        .map(setting -> new DeclaredSetting(owner, setting, declaration))
                        .toList());
    }

    void removeSettings(Object key) {
        settings.remove(key);
    }

    /** Whether a plug-in has controllers or settings on this node. */
    public boolean hasServices(String owner) {
        return runners.values().stream().anyMatch(runner -> runner.owner().equals(owner))
                || !settings(owner).isEmpty();
    }

    /** Returns the status of a plug-in's controllers, sorted by name. */
    public List<ControllerStatus> controllers(String owner) {
        return runners.values().stream()
                .filter(runner -> runner.owner().equals(owner))
                .map(ControllerRunner::status)
                .sorted(Comparator.comparing(ControllerStatus::getName))
                .toList();
    }

    /** Returns a plug-in's settings by name. */
    public Map<String, DeclaredSetting> settings(String owner) {
        Map<String, DeclaredSetting> byName = new TreeMap<>();
        settings.values().stream()
                .flatMap(List::stream)
                .filter(declared -> declared.owner().equals(owner))
                .forEach(declared -> byName.put(declared.setting().name(), declared));
        return byName;
    }
}
