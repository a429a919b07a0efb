/** Validates and applies the changes of plug-ins on the leader. */
package org.skep.control.server.extension;
