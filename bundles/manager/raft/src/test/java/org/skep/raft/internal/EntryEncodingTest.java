package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.jgroups.util.NameCache;
import org.junit.jupiter.api.Test;

class EntryEncodingTest {

    @Test
    void voteLeavesNothingInTheNameCache() {
        byte[] vote = EntryEncoding.vote("the-candidate");

        assertThat(EntryEncoding.candidate(vote)).isEqualTo("the-candidate");
        assertThat(NameCache.getContents()).doesNotContainValue("the-candidate");
    }
}
