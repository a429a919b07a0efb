/** Runs commands in containers, and attaches to their main process. */
package org.skep.runtime.docker.exec;
