package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubEvidenceTest {
    @Test
    void aFullDirectoryRefusesMoreAndKeepsWhatItHas(@TempDir Path directory) throws IOException {
        List<StoreWrite> rows =
                List.of(
                        new StoreWrite.Put(new byte[] {0, 1}, new byte[] {2}),
                        new StoreWrite.Delete(new byte[] {3}));
        try (Disk disk = FileDisk.open(directory)) {
            ScrubEvidence evidence = new ScrubEvidence(disk, 60);
            String file = evidence.save(new GroupId(4), 5, rows);

            assertThatThrownBy(() -> evidence.save(new GroupId(4), 6, rows))
                    .hasMessageContaining("move its files elsewhere");
            assertThat(Files.readAllLines(directory.resolve(file)))
                    .containsExactly("{\"Key\":\"0001\",\"Value\":\"Ag==\"}", "{\"Key\":\"03\"}");

            Files.delete(directory.resolve(file));
            assertThat(evidence.save(new GroupId(4), 6, rows))
                    .isEqualTo("evidence/group-4-lsn-6.jsonl");
        }
    }
}
