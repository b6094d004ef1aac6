<?php
// Calls put or end: TOKEN=… php publish.php NODE[,NODE…] put|end APP/activities/NAME BODY

function publish($nodes, $call, $path, $payload) {
    [$method, $suffix] = $call === "end" ? ["POST", "/end"] : ["PUT", ""];
    $token = getenv("TOKEN");
    $context = stream_context_create(["http" => [
        "method" => $method, "content" => $payload, "timeout" => 10, "ignore_errors" => true,
        "header" => ["Authorization: Bearer $token", "Content-Type: application/json"],
    ]]);
    for ($attempt = 0; $attempt < 30; $attempt++) {
        $address = $nodes[$attempt % count($nodes)] . "/v1/apps/$path$suffix";
        if ($answer = @fopen($address, "r", false, $context)) {
            $header = implode("\n", stream_get_meta_data($answer)["wrapper_data"]);
            [$status, $text] = [(int) explode(" ", $header)[1], stream_get_contents($answer)];
            if ($status === 202) return $text;
            $trouble = "$status $text";
            $after = preg_match('/^Retry-After: *(\d*)/mi', $header, $found) ? (int) $found[1] : null;
            if ($after === null && $status < 502) break;
        } else { // With a run and a revision, a repeat is harmless.
            [$trouble, $after] = [error_get_last()["message"] ?? "no answer", null];
        }
        error_log("trying again: $trouble");
        time_nanosleep($after ?: 1, random_int(0, 999_999_999));
    }
    throw new RuntimeException($trouble);
}

echo publish(explode(",", $argv[1]), ...array_slice($argv, 2)), "\n";
