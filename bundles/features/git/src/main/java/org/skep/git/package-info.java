/** Deploys stacks from Git repositories. This plug-in uses only the public API. */
package org.skep.git;
