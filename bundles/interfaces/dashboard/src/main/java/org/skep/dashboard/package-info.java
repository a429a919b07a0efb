/** The web dashboard. */
package org.skep.dashboard;
