/** An in-memory store and manual event loops for tests and the test kit. The bundle does not export this package. */
package org.skep.store.testing;
