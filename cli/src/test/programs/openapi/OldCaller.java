import java.util.function.UnaryOperator;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.CartsRow;
import org.openapitools.client.model.FillRequest;
import org.openapitools.client.model.Line;
import org.openapitools.client.model.SaveRequest;

/** Was generated from the first version of a service. It fills a cart, saves what it has got, and describes the result. */
public final class OldCaller implements UnaryOperator<String> {
    @Override
    public String apply(String origin) {
        DefaultApi api = new DefaultApi(new ApiClient().setBasePath(origin));
        try {
            CartsRow cart = api.fill(new FillRequest().owner("ann"), null, null).getResult();
            cart.addLinesItem(new Line().item("jam"));
            CartsRow saved = api.save(new SaveRequest().owner("ann").cart(cart.state(CartsRow.StateEnum.OPEN)), null, null).getResult();
            return saved.getLines().size() + " " + saved.getAdditionalProperties();
        } catch (ApiException e) {
            throw new IllegalStateException(e.getResponseBody(), e);
        }
    }
}
