package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Ink;
import io.stoker.cli.output.DeclaredFields;
import org.junit.jupiter.api.Test;

class JobColumnsTest {
    @Test
    void eachColumnReadsOnlyItsDeclaredFields() {
        new DeclaredFields("PENDING", "RUNNING", "FAILED", "STOPPING", "real", "2x8 H100", "")
                .check(JobColumns.listing(new Ink(false)), Job.class);
    }
}
