package org.skep.plugin.host.enable;

import java.util.Optional;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.plugin.PluginState;

/**
 * A built-in or installed plug-in.
 *
 * @param state lacks the users
 * @param declarations what a disabled plug-in has declared, or what an enabled plug-in declares now
 * @param obstacle why the plug-in cannot be disabled now, whatever its users
 */
record KnownPlugin(PluginState state, DisabledPlugin declarations, Optional<String> obstacle) {

    String name() {
        return state.getName();
    }

    String bundle() {
        return state.getBundle();
    }

    boolean isDisabled() {
        return state.getState() == PluginState.State.DISABLED;
    }
}
