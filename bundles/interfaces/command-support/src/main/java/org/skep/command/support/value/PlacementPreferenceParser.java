package org.skep.command.support.value;

import org.skep.protocol.PlacementPreference;
import org.skep.protocol.SpreadOver;

/** Placement preferences: {@code spread=node.labels.NAME} or {@code spread=engine.labels.NAME}. */
public final class PlacementPreferenceParser {

    private static final String SPREAD = "spread=";

    private PlacementPreferenceParser() {}

    /** Validates only the syntax. The manager validates the label. */
    public static PlacementPreference parse(String text) {
        if (!text.startsWith(SPREAD) || text.length() == SPREAD.length()) {
            throw ValueErrors.invalid(text, "a placement preference", "use spread=node.labels.NAME");
        }
        return PlacementPreference.newBuilder()
                .setSpread(SpreadOver.newBuilder().setSpreadDescriptor(text.substring(SPREAD.length())))
                .build();
    }

    public static String print(PlacementPreference preference) {
        return SPREAD + preference.getSpread().getSpreadDescriptor();
    }
}
