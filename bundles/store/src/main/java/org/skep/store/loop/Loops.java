package org.skep.store.loop;

/** Makes loops. A service, so that tests can put threads and time under their control. */
public interface Loops {

    /**
     * The thread starts with the first work. A component submits that work in its activate method, not in its
     * constructor: if a required service goes away during the constructor, Felix SCR drops the instance without
     * deactivating it.
     *
     * @param name for the thread
     */
    Loop open(String name);
}
