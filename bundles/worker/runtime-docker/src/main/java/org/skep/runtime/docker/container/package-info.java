/** Runs a task as a container: creation, lifecycle, events, logs and file copies. */
package org.skep.runtime.docker.container;
