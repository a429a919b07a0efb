/** Implements the plug-in API of {@code org.skep.api.swarm}: views, transactions, watches and controllers. */
package org.skep.control.extension;
