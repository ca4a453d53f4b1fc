package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SavedDiskBytesTest {
    private static final String OF_RELEASE_05 = "{\"path\":\"p\",\"identity\":\"i\",\"sizeBytes\":900}";
    private static final String OF_RELEASE_06 =
            "{\"path\":\"p\",\"identity\":\"i\",\"sizeBytes\":900,\"diskBytes\":300}";

    private static SavedState read(String json) throws IOException {
        return AdminJson.read(Json.MAPPER.readTree(json), SavedState.class);
    }

    @Test
    void theSizeOfRowsAloneRefusesNoRestoreBecauseTheyMayCompress() throws IOException {
        assertThat(read(OF_RELEASE_05).diskBytes()).isZero();
    }

    @Test
    void aBackupRecordsTheSmallerOfItsRowsAndItsReplica() throws IOException {
        assertThat(AdminJson.write(read(OF_RELEASE_05).ofReplica(300)).toString())
                .isEqualTo(OF_RELEASE_06);
        assertThat(read(OF_RELEASE_05).ofReplica(2000).diskBytes()).isEqualTo(900);
    }

    @Test
    void aStateOfRelease06IsReadWithItsRoom() throws IOException {
        assertThat(read(OF_RELEASE_06).diskBytes()).isEqualTo(300);
    }
}
