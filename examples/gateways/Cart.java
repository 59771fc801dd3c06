// Cart.java - adds its argument to a cart over HTTP, and unites siblings: `java Cart.java milk`.
// Java's library reads no JSON, so this asks for siblings as parts.
import java.io.IOException;
import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.*;
import java.util.regex.Pattern;

public class Cart {
    static final HttpClient client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        request.uri(URI.create("http://127.0.0.1:7190/keys/cart")).timeout(Duration.ofMinutes(1));
        var reply = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (reply.statusCode() > 300 && reply.statusCode() != 404)
            throw new IOException(reply.statusCode() + ": " + reply.body());
        return reply;
    }

    public static void main(String[] arguments) throws Exception {
        var items = new TreeSet<>(List.of(arguments[0]));
        var read = send(HttpRequest.newBuilder().header("Accept", "multipart/mixed"));
        if (read.statusCode() == 300) {
            var type = read.headers().firstValue("Content-Type").orElseThrow();
            var boundary = Pattern.quote("\r\n--" + type.split("boundary=")[1]);
            var parts = ("\r\n" + read.body()).split(boundary);
            for (int i = 1; i < parts.length - 1; i++)
                parts[i].split("\r\n\r\n", 2)[1].lines().forEach(items::add);
        } else if (read.statusCode() == 200)
            read.body().lines().forEach(items::add);
        var write = HttpRequest.newBuilder();
        read.headers().firstValue("ETag").ifPresentOrElse(
            tag -> write.header("If-Match", tag), () -> write.header("If-None-Match", "*"));
        send(write.PUT(HttpRequest.BodyPublishers.ofString(String.join("\n", items))));
        System.out.println(items);
    }
}
