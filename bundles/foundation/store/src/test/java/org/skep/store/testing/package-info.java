/** An in-memory store and manual event loops for tests. */
package org.skep.store.testing;
