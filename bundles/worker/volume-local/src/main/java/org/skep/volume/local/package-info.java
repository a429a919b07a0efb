/** The {@code local} volume driver. */
package org.skep.volume.local;
