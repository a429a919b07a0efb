/** Serves the calls for secrets and configs, and updates the services that use them. */
package org.skep.control.server.secret;
