import java.util.List;
import java.util.function.BiFunction;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.BalanceRequest;
import org.openapitools.client.model.DepositRequest;
import org.openapitools.client.model.DepositResponse;
import org.openapitools.client.model.DepositsEvent;
import org.openapitools.client.model.EchoRequest;
import org.openapitools.client.model.EveryoneRequest;
import org.openapitools.client.model.OutboxReceipts;
import org.openapitools.client.model.PayRequest;
import org.openapitools.client.model.Problem;
import org.openapitools.client.model.Sample;
import org.openapitools.client.model.WalletsRow;

/** Calls each request of a service with the client that was generated from its document, and returns what it has got. */
public final class WalletCaller implements BiFunction<String, String, List<String>> {
    @Override
    public List<String> apply(String origin, String sample) {
        ApiClient client = new ApiClient().setBasePath(origin);
        DefaultApi api = new DefaultApi(client);
        try {
            DepositRequest deposit = new DepositRequest().owner("Ann").cents("9007199254740993");
            api.deposit(deposit, null, "once");
            DepositResponse repeat = api.deposit(deposit, null, "once");
            api.pay(new PayRequest().from("ann").to("bob").cents("2"), null, null);
            WalletsRow ann = api.balance(new BalanceRequest().owner("ann"), null, null, repeat.getToken()).getResult();
            WalletsRow none = api.balance(new BalanceRequest().owner("cat"), null, null, null).getResult();
            List<WalletsRow> rows = api.everyone(new EveryoneRequest().limit(9), null, null, null).getResult().getRows();
            EchoRequest echo = new EchoRequest().owner("ann").sample(Sample.fromJson(sample));
            Sample echoed = api.echo(echo, null, null, null).getResult();
            DepositsEvent event = api.receiveDeposits(null).getEvents().get(0);
            api.acknowledgeDeposits(new OutboxReceipts().addReceiptsItem(event.getReceipt()));
            String code = "accepted";
            try {
                api.pay(new PayRequest().from("cat").to("ann").cents("1"), null, null);
            } catch (ApiException refusal) {
                code = Problem.fromJson(refusal.getResponseBody()).getCode();
            }
            return List.of(
                    repeat.getResult().getCents(),
                    ann.getCents(),
                    String.valueOf(none),
                    rows.get(1).getOwner(),
                    api.total(null, null, null).getResult(),
                    code,
                    echoed.toJson(),
                    event.getValue().getCents() + " " + api.receiveDeposits(0).getEvents());
        } catch (ApiException | java.io.IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
