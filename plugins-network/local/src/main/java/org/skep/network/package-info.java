/** The bridge, host and none network drivers, which every node has. */
package org.skep.network;
