package org.skep.store.loop;

import org.osgi.service.component.annotations.Component;

/** Creates event loops that use dedicated threads and the system clock. */
@Component
public final class ThreadLoops implements Loops {

    @Override
    public Loop open(String name) {
        return new ThreadLoop(name);
    }
}
