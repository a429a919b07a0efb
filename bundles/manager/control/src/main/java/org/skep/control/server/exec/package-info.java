/** Runs commands in tasks and queries their processes and resource usage. */
package org.skep.control.server.exec;
