/** The part of a restore that runs on each node. */
package org.skep.backups.node;
