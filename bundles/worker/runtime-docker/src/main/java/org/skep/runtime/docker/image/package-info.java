/** Pulls and builds images, and queries registries. */
package org.skep.runtime.docker.image;
