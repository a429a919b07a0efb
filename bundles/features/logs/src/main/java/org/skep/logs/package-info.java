/** Merges task logs from all nodes and streams them to clients. */
package org.skep.logs;
