import java.util.List;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** One step of orders.py, with the generated Java client. */
public class Order {
    static final String APP = "shop", ORDER = "order/anna/9", MATCH = "match/7";

    interface Call {
        void run() throws ApiException;
    }

    static void check(boolean holds, Object value) {
        if (!holds) throw new AssertionError("unexpected: " + value);
    }

    static void checkRefused(Call call, String code) {
        try {
            call.run();
            throw new AssertionError("not refused with " + code);
        } catch (ApiException refusal) {
            check(refusal.getCode() == 409 && refusal.getResponseBody().contains(code), refusal);
        }
    }

    static Payload score(Aps.EventEnum event, int red) {
        return new Payload().aps(new Aps().event(event).contentState(Map.of("score", Map.of("red", red))));
    }

    static ActivitiesApi.APIPublishToActivityRequest.Builder event(String id, Payload payload) {
        return ActivitiesApi.APIPublishToActivityRequest.newBuilder()
            .app(APP).activity(MATCH).idempotencyKey(id).payload(payload);
    }

    static PutRequest arriving(int minutes) {
        return new PutRequest().state(Map.of("eta", Map.of("minutes", minutes))).run("9").users(List.of("anna"))
            .attributesType("Order").attributes(Map.of()).alert(new Alert().title("Placed"));
    }

    public static void main(String[] arguments) throws ApiException {
        ApiClient client = new ApiClient();
        client.updateBaseUri(System.getenv("CARILLON_URL"));
        client.setRequestInterceptor(
            request -> request.header("Authorization", "Bearer " + System.getenv("CARILLON_TOKEN")));
        ActivitiesApi activities = new ActivitiesApi(client);

        switch (arguments[0]) {
            case "place" -> {
                for (String result : List.of("opened", "unchanged")) {
                    PutAck ack = activities.putActivity(APP, ORDER, arriving(25), null);
                    check(ack.getResult().equals(result) && ack.getWatched(), ack);
                }
            }
            case "move" -> {
                PutEntry end = new PutEntry().atMs(System.currentTimeMillis() + 3_600_000).end(true);
                PutAck ack = activities.putActivity(APP, ORDER, arriving(5).addTimelineItem(end), "wait=30");
                check(ack.getResult().equals("updated") && ack.getReached() == 1, ack);
            }
            case "deliver" -> {
                for (int repeat = 0; repeat < 2; repeat++) activities.endActivity(APP, ORDER, new EndRequest(), null);
                checkRefused(() -> activities.putActivity(APP, ORDER, arriving(4), null), "CRL-P109");
            }
            case "start" -> {
                Payload start = score(Aps.EventEnum.START, 0);
                start.getAps().attributesType("Match").attributes(Map.of()).alert(new Alert().title("Kick-off"));
                activities.publishToActivity(
                    event("start", start).user(List.of("anna")).topic(List.of("red", "blue")).begin(true).build());
            }
            case "update" -> {
                TimelineEntry end = new TimelineEntry()
                    .atMs(System.currentTimeMillis() + 3_600_000).payload(score(Aps.EventEnum.END, 1));
                BatchResult batch = activities.publishBatch(APP, new Batch().events(List.of(
                    new Event().activity(MATCH).id("1").payload(score(Aps.EventEnum.UPDATE, 1)).addTimelineItem(end),
                    new Event().activity(MATCH).id("2").payload(score(Aps.EventEnum.UPDATE, 2)))), null, null, null);
                check(batch.getResults().stream().allMatch(result -> result.getStatus() == 202), batch);
                State state = activities.getActivityState(APP, MATCH, null);
                check(state.getId().equals("2"), state);
                Activity activity = activities.getActivity(APP, MATCH);
                check(activity.getFunnel().getTargeted() == 3, activity);
                DevicesApi devices = new DevicesApi(client);
                Device device = devices.listDevices(APP, "ben", null, null, null, null).getDevices().get(0);
                devices.updateDevice(APP, new DeviceUpdate().user("ben").device(device.getDevice()).language("de"));
            }
            case "end" -> {
                Payload end = new Payload().aps(new Aps().event(Aps.EventEnum.END));
                activities.publishToActivity(event("end", end).build());
                Payload late = score(Aps.EventEnum.UPDATE, 3);
                checkRefused(() -> activities.publishToActivity(event("late", late).build()), "CRL-P109");
            }
            case "channel" -> {
                ChannelsApi channels = new ChannelsApi(client);
                Channel channel = channels.createChannel(APP, "news/1", null, null, null, null);
                check(!channel.getChannelId().isEmpty(), channel);
                Ack ack = channels.publishToChannel(ChannelsApi.APIPublishToChannelRequest.newBuilder()
                    .app(APP).channel("news/1").idempotencyKey("1").payload(score(Aps.EventEnum.UPDATE, 1))
                    .important(false).prefer("wait=30").build());
                check(ack.getOutcome().equals("apns_accepted"), ack);
            }
            default -> throw new AssertionError("unknown step");
        }
    }
}
