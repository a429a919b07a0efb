package org.skep.compose.tree;

/** A position in a file. Line and column count from 1, and are 0 for the file as a whole. */
public record SourcePosition(SourceOrigin origin, int line, int column) {}
