package fixture;

import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;

import java.io.IOException;
import java.nio.file.Files;

/**
 * The fixture of release 0.9, at feature level 13. The cluster of n1 and n2 has {@link RewindData} and {@link RelabelData}, and that of s1 has
 * {@link CallerData}.
 */
public final class ReleaseNineData implements WriteData.Content {
    static final String FIRST_NODE = "127.0.0.1:7431";
    static final String A = " --server " + FIRST_NODE;

    private static final String[] NODES = {"n1", "n2", "s1"};

    private final WriteData writer;
    private final RewindData rewind;
    private final RelabelData relabel;

    private ReleaseNineData(WriteData writer) {
        this.writer = writer;
        this.rewind = new RewindData(writer);
        this.relabel = new RelabelData(writer);
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, ReleaseNineData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.createFile(ROOT.resolve("old-build"));
        WriteData.configure("n1", 7431, "");
        WriteData.configure("n2", 7432, "");
        CallerData.configure();
        writer.start(NODES);
        await("init --voters 1" + A + ",127.0.0.1:7432", answer -> true);
        rewind.fill();
        RelabelData.fillFirstVersion();
        CallerData.fillFirstVersion();
        writer.killNodes();

        Files.delete(ROOT.resolve("old-build"));
        writer.start(NODES);
        CallerData.fillLastVersion();
        relabel.fork();
        writer.killNodes();
    }

    @Override
    public void record() throws IOException {
        writer.start(NODES);
        rewind.record();
        relabel.record();
        new CallerData(writer).record();
    }
}
