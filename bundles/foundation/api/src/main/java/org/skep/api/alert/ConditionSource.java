package org.skep.api.alert;

import java.util.List;

/** Reports problems. Register an implementation as a service. The leader polls the source every few seconds. */
public interface ConditionSource {

    /** Returns a name that is unique in the swarm and does not change between versions. */
    String name();

    /** Returns the conditions that hold now. If the method throws or blocks, the source's alerts do not change. */
    List<Condition> conditions();
}
