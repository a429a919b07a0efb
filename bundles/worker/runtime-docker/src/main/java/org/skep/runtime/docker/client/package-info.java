/** Sends requests to the Docker Engine, and translates its errors. */
package org.skep.runtime.docker.client;
