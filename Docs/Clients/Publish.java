import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.time.*;

/** Publishes to Carillon over HTTP: TOKEN=… java Publish.java NODE[,NODE…] APP/channels/NAME < EVENTS
 *  An event is a line: ID REVISION PAYLOAD. A slash inside of the name is written %2F. */
public class Publish {
    static final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(3)).build();

    static String publish(String[] nodes, String token, String path, String event, String revision, String payload,
            Duration patience) throws IOException, InterruptedException {
        Instant end = Instant.now().plus(patience);
        for (int attempt = 0; ; attempt++) {
            String address = nodes[attempt % nodes.length] + "/v1/apps/" + path + "/events?revision=" + revision;
            HttpRequest request = HttpRequest.newBuilder(URI.create(address)).timeout(Duration.ofSeconds(10))
                .header("Authorization", "Bearer " + token).header("Idempotency-Key", event)
                .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(payload)).build();
            double wait = Math.min(0.2 * Math.pow(2, attempt), 5);
            String trouble;
            try {
                HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() < 300) return answer.body();
                trouble = answer.statusCode() + " " + answer.body();
                String after = answer.headers().firstValue("Retry-After").orElse("");
                if (after.isEmpty() && answer.statusCode() < 502) throw new IllegalStateException(trouble);
                if (after.matches("\\d{1,6}")) wait = Math.max(wait, Integer.parseInt(after));
            } catch (IOException silence) { // it may have been accepted: the ID makes that harmless
                trouble = "no answer: " + silence;
            }
            wait *= 1 + Math.random() / 2; // never sooner than the node said, and not all at once
            if (Instant.now().plusMillis((long) (wait * 1000)).isAfter(end)) throw new IllegalStateException(trouble);
            System.err.printf("%s again in %.1f s: %s%n", event, wait, trouble);
            Thread.sleep((long) (wait * 1000));
        }
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
        for (String line; (line = lines.readLine()) != null; ) {
            String[] event = line.split(" ", 3);
            try {
                System.out.println(event[0] + " " + publish(arguments[0].split(","), System.getenv("TOKEN"),
                    arguments[1], event[0], event[1], event[2], Duration.ofMinutes(1)));
            } catch (IllegalStateException refusal) {
                System.err.println(event[0] + " refused: " + refusal.getMessage());
                System.exit(1);
            }
        }
    }
}
