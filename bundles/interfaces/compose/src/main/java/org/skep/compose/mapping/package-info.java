/** Maps the keys of a Compose file to swarm object specs. The key descriptions generate the key reference in the manual. */
package org.skep.compose.mapping;
