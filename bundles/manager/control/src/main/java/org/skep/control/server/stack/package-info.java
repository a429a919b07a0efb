/** Deploys, rolls back and removes stacks. */
package org.skep.control.server.stack;
