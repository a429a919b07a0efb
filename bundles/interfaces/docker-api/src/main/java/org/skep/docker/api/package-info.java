/** The Docker Engine API. */
package org.skep.docker.api;
