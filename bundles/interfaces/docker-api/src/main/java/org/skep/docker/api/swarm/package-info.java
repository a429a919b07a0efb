/** The swarm endpoints of the Docker API, with one class per object type. */
package org.skep.docker.api.swarm;
