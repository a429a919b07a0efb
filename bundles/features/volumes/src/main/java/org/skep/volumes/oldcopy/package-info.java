/** Lists, deletes and recovers the volumes that no task uses any more. */
package org.skep.volumes.oldcopy;
