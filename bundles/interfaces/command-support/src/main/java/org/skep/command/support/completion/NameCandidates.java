package org.skep.command.support.completion;

import java.util.List;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Candidates;
import org.skep.control.Control;

/** Base class for completion candidates that are looked up on demand. A failed lookup returns no candidates. */
public abstract class NameCandidates extends Candidates {

    private final Supplier<List<String>> names;

    protected NameCandidates(Supplier<List<String>> names) {
        this.names = names;
    }

    @Override
    protected final List<String> values() {
        return lookUpSorted(names);
    }

    public static List<String> lookUpSorted(Supplier<List<String>> names) {
        try {
            return names.get().stream()
                    .filter(name -> !name.isEmpty())
                    .sorted()
                    .distinct()
                    .toList();
        } catch (SkepException e) {
            return List.of();
        }
    }

    /** Returns the names of the drivers of a type that are installed on any node. */
    public static List<String> driverNames(Control control, String type) {
        return control.nodes().list().stream()
                .flatMap(node -> node.getDescription().getEngine().getPluginsList().stream())
                .filter(plugin -> plugin.getType().equals(type))
                .map(plugin -> plugin.getName())
                .toList();
    }
}
