/** Implements {@code org.skep.api.swarm}: runs the controllers of plug-ins, and stores their resources and settings. */
package org.skep.plugin.host;
