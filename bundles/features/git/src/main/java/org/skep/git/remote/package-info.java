/** Reads remote repositories into memory, with JGit. */
package org.skep.git.remote;
