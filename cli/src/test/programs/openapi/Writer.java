import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.Transaction;
import org.openapitools.client.model.TransactionCondition;
import org.openapitools.client.model.TransactionWrite;
import org.openapitools.client.model.Written;

/** Tries a numbered write at a node with the generated client. It returns the version, or nothing if the write must be repeated. */
public final class Writer implements BiFunction<String, Integer, Optional<Long>> {
    private final Map<String, DefaultApi> nodes = new ConcurrentHashMap<>();
    private final Path bodies;

    public Writer(Path bodies) {
        this.bodies = bodies;
    }

    @Override
    public Optional<Long> apply(String origin, Integer number) {
        DefaultApi api = nodes.computeIfAbsent(origin, path -> new DefaultApi(new ApiClient().setBasePath(path)));
        try {
            return Optional.of((number % 2 == 0 ? put(api, number) : create(api, number)).getVersion());
        } catch (ApiException e) {
            if (e.getCause() instanceof IOException || e.getCode() == 503 || e.getCode() == 504) {
                return Optional.empty();
            }
            throw new IllegalStateException("write " + number + " failed: " + e.getResponseBody(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Written put(DefaultApi api, int number) throws ApiException, IOException {
        Path body = Files.writeString(bodies.resolve("body-" + number), "v" + number);
        return api.putKey("orders", "k" + number, body.toFile(), null, null, null, null, null, null, "write-" + number);
    }

    private static Written create(DefaultApi api, int number) throws ApiException {
        Transaction transaction = new Transaction()
                .addConditionsItem(new TransactionCondition().key("k" + number).exists(false))
                .addWritesItem(new TransactionWrite().key("k" + number).value("v" + number));
        return api.transact("orders", transaction, null, null, "write-" + number);
    }
}
