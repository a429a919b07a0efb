/** Deploys and manages Compose projects on one node. The compose commands parse flags, call these classes and print the results. */
package org.skep.compose.projects;
