/**
 * The container and image endpoints of the Docker API. Requests go to this node's engine, or to the node that runs the
 * task.
 */
package org.skep.docker.api.engine;
