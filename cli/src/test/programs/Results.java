import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Collects the results of a program as lines of text. A result must not depend on time, ports or the order of a hash table. */
final class Results {
    private static final List<String> LINES = new ArrayList<>();

    private Results() {}

    static void show(String name, Object... values) {
        LINES.add(name + ": " + text(Arrays.asList(values)));
    }

    /** Records the type and the code of an expected exception. Its message is not part of the API. */
    static void fails(String name, Callable<?> call) {
        try {
            call.call();
        } catch (Exception e) {
            show(name, e.getClass().getName(), e instanceof AdminException admin ? admin.error() : "");
            return;
        }
        throw new AssertionError(name + " did not fail");
    }

    static void save(String file) throws IOException {
        Files.write(Path.of(file), LINES);
    }

    private static String text(Object value) {
        if (value instanceof Bytes bytes) {
            return bytes.utf8().matches("[ -~]*") ? "'" + bytes.utf8() + "'" : text(bytes.toArray());
        } else if (value instanceof byte[] bytes) {
            return HexFormat.of().formatHex(bytes);
        } else if (value instanceof Optional<?> optional) {
            return optional.map(Results::text).orElse("absent");
        } else if (value instanceof Stream<?> stream) {
            return stream.map(Results::text).toList().toString();
        } else if (value instanceof List<?> list) {
            return text(list.stream());
        } else if (value instanceof Set<?> set) {
            return text(set.stream().map(Results::text).sorted());
        } else if (value instanceof Map<?, ?> map) {
            return text(map.entrySet().stream()
                    .map(each -> text(each.getKey()) + "=" + text(each.getValue()))
                    .sorted());
        }
        return String.valueOf(value);
    }
}
