package io.stoker.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.metrics.BackupTimes.Outcome;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackupTimesTest {

    @ParameterizedTest
    @EnumSource(names = {"FLIP", "TRUNCATE", "ZERO_BLOCK"})
    void timesOutlastARestartAndDamageCountsAsAFailure(FileDamage damage, @TempDir Path data)
            throws IOException {
        BackupTimes first = new BackupTimes(data);
        first.note(Outcome.COMPLETE);
        assertThat(new BackupTimes(data).at(Outcome.COMPLETE))
                .isPositive()
                .isEqualTo(first.at(Outcome.COMPLETE));
        assertThat(new BackupTimes(data).at(Outcome.FAILED)).isZero();

        damage.apply(data.resolve("backup-times"), data, new Random(1));
        assertThat(new BackupTimes(data).at(Outcome.COMPLETE)).isZero();
        assertThat(new BackupTimes(data).at(Outcome.FAILED)).isPositive();
    }
}
