/** Updates, promotes, demotes and removes nodes. */
package org.skep.control.server.node;
