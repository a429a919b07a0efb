/** Listeners for the Docker API: Unix sockets, and TLS with client certificates. The shell's SSH server provides access over SSH. */
package org.skep.docker.api.listener;
