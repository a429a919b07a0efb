/** Follows the image tags of services. This plug-in uses only the public API. */
package org.skep.image.updates;
