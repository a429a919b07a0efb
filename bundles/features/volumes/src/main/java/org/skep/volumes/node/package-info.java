/** Runs rsync and restic on each node. */
package org.skep.volumes.node;
