/** Promotes and demotes nodes, and starts the components of each role. */
package org.skep.node.role;
