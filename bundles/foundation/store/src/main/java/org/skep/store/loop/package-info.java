/**
 * The leader's event loops. Each has one thread and is woken by store changes and timers.
 *
 * <p>There is no debounce window: the first change is handled immediately, and changes that arrive meanwhile are
 * delivered as one batch when the loop is free.
 */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.store.loop;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
