/** Manages swarm users and authorizes Control API calls. */
package org.skep.control.server.authz;
