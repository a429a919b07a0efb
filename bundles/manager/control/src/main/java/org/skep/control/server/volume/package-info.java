/** Creates and removes volumes. */
package org.skep.control.server.volume;
