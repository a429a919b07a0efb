package org.skep.store.generation;

import java.util.List;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.protocol.generation.SignedGeneration;

/**
 * A manager's description of its side of the swarm.
 *
 * @param formerManagers the managers of earlier generations that have not returned as workers
 * @param signed the form in which any node can pass the report on to another manager
 */
public record GenerationReport(
        Generation generation, List<Manager> managers, List<Manager> formerManagers, SignedGeneration signed) {

    /** Stands for the response of a manager whose version reports no generation. */
    public static final GenerationReport NONE =
            new GenerationReport(Generation.NONE, List.of(), List.of(), SignedGeneration.getDefaultInstance());

    public GenerationReport {
        managers = List.copyOf(managers);
        formerManagers = List.copyOf(formerManagers);
    }

    public boolean supersedes(GenerationReport other) {
        return generation.supersedes(other.generation);
    }
}
