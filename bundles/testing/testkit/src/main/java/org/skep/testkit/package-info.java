/** An in-memory swarm for tests of plug-ins. */
package org.skep.testkit;
