package org.skep.simulation.release;

import java.util.EnumSet;
import java.util.Set;

/** The facts that the model tracks. An empty value stands for an object or a setting that does not exist. */
enum Key {
    /** The image of {@code web}. Its name starts with {@code good}, {@code crash} or {@code badstep}. */
    IMAGE,
    /** Whether the tasks of {@code web} have the external secret. */
    TOKEN,
    /** The command of the pre-start step of {@code web}. */
    STEP,
    /** The content of the config in the tasks of {@code web}. */
    TASK_CONFIG,
    TASK_SECRET,
    /** The secret that protects the site. */
    AUTH,
    /** The secret of a second route, which only a manual update adds. */
    ADMIN_AUTH,
    CANARY,
    ROLLS_BACK,
    /** The newest content of the config. */
    CONFIG,
    SECRET,
    /** The image of a service without canaries. */
    API,
    /** The image of a service that has a bind mount, and runs the config {@code job}. */
    AGENT,
    /** The image of a service that no file has. */
    EXTRA;

    static final Set<Key> OF_TASKS = Set.of(IMAGE, TOKEN, STEP, TASK_CONFIG, TASK_SECRET);
    static final Set<Key> OF_WEB = Set.copyOf(EnumSet.range(IMAGE, ROLLS_BACK));
    static final Set<Key> OPTIONAL_SERVICES = Set.of(API, AGENT, EXTRA);
}
