/** Returns the volumes of a restored swarm or stack to their nodes. */
package org.skep.backups.restore;
