/** Plans and runs the image builds of a project, for stacks and for Compose. */
package org.skep.builds;
