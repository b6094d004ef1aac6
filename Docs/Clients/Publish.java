import java.net.URI;
import java.net.http.*;
import java.time.Duration;

/** Calls put or end: TOKEN=… java Publish.java NODE[,NODE…] put|end APP/activities/NAME BODY */
public class Publish {
    static final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static String publish(String[] nodes, String call, String path, String payload) throws Exception {
        String method = call.equals("end") ? "POST" : "PUT", suffix = call.equals("end") ? "/end" : "";
        for (int attempt = 0; attempt < 30; attempt++) {
            String after = "", node = nodes[attempt % nodes.length];
            var request = HttpRequest.newBuilder(URI.create(node + "/v1/apps/" + path + suffix))
                .header("Authorization", "Bearer " + System.getenv("TOKEN"))
                .timeout(Duration.ofSeconds(10)).method(method, HttpRequest.BodyPublishers.ofString(payload)).build();
            try {
                var answer = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 202) return answer.body();
                String trouble = answer.statusCode() + " " + answer.body();
                after = answer.headers().firstValue("Retry-After").orElse("");
                if (after.isEmpty() && answer.statusCode() < 502) throw new IllegalStateException(trouble);
                System.err.println("trying again: " + trouble);
            } catch (java.io.IOException error) { // With a run and a revision, a repeat is harmless.
                System.err.println("trying again: " + error);
            }
            Thread.sleep((long) (((after.matches("\\d+") ? Long.parseLong(after) : 1) + Math.random()) * 1000));
        }
        throw new IllegalStateException("no node confirmed the call");
    }

    public static void main(String[] args) throws Exception {
        System.out.println(publish(args[0].split(","), args[1], args[2], args[3]));
    }
}
