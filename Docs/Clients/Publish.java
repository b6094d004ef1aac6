import java.net.URI;
import java.net.http.*;
import java.time.Duration;

/** Publishes one event: TOKEN=… java Publish.java NODE[,NODE…] APP/channels/NAME ID REVISION PAYLOAD */
public class Publish {
    static final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static String publish(String[] nodes, String path, String id, String revision, String payload) throws Exception {
        for (int attempt = 0; attempt < 30; attempt++) {
            String after = "", node = nodes[attempt % nodes.length];
            var request = HttpRequest.newBuilder(URI.create(node + "/v1/apps/" + path + "/events?revision=" + revision))
                .header("Authorization", "Bearer " + System.getenv("TOKEN")).header("Idempotency-Key", id)
                .timeout(Duration.ofSeconds(10)).POST(HttpRequest.BodyPublishers.ofString(payload)).build();
            try {
                var answer = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 202) return answer.body();
                String trouble = answer.statusCode() + " " + answer.body();
                after = answer.headers().firstValue("Retry-After").orElse("");
                if (after.isEmpty() && answer.statusCode() < 502) throw new IllegalStateException(trouble);
                System.err.println("trying again: " + trouble);
            } catch (java.io.IOException error) { // The ID makes it harmless to send the event again.
                System.err.println("trying again: " + error);
            }
            Thread.sleep((long) (((after.matches("\\d+") ? Long.parseLong(after) : 1) + Math.random()) * 1000));
        }
        throw new IllegalStateException("no node confirmed the event");
    }

    public static void main(String[] args) throws Exception {
        System.out.println(publish(args[0].split(","), args[1], args[2], args[3], args[4]));
    }
}
