package org.skep.store.loop;

/** Creates event loops. It is a service so that tests can control threads and time. */
public interface Loops {

    /**
     * Creates a loop. The loop's thread starts when work is first submitted. A component must submit that work in its
     * activate method, not in its constructor: if a required service goes away during the constructor, Felix SCR drops
     * the instance without calling the deactivate method, and the thread would leak.
     *
     * @param name the thread name
     */
    Loop open(String name);
}
