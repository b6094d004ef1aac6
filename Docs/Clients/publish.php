<?php
// Publishes to Carillon over HTTP: TOKEN=… php publish.php NODE[,NODE…] APP/channels/NAME < EVENTS
// An event is a line: ID REVISION PAYLOAD. A slash inside of the name is written %2F.

function publish($nodes, $token, $path, $event, $revision, $payload, $seconds = 60) {
    $end = microtime(true) + $seconds;
    for ($attempt = 0; ; $attempt++) {
        $context = stream_context_create(["http" => [
            "method" => "POST", "content" => $payload, "timeout" => 10, "ignore_errors" => true,
            "header" => ["Authorization: Bearer $token", "Idempotency-Key: $event", "Content-Type: application/json"],
        ]]);
        $address = $nodes[$attempt % count($nodes)] . "/v1/apps/$path/events?revision=$revision";
        $wait = min(0.2 * 2 ** $attempt, 5);
        $answer = @fopen($address, "r", false, $context);
        if ($answer) {
            $header = implode("\n", stream_get_meta_data($answer)["wrapper_data"]);
            $text = stream_get_contents($answer);
            $status = (int) explode(" ", $header)[1];
            if ($status < 300) return $text;
            $trouble = "$status $text";
            $after = preg_match('/^Retry-After: *(\d+)/mi', $header, $found) ? (int) $found[1] : null;
            if ($after === null && $status < 502) throw new RuntimeException($trouble);
            $wait = max($wait, $after ?? 0);
        } else { // it may have been accepted: the ID makes that harmless
            $trouble = "no answer: " . (error_get_last()["message"] ?? "");
        }
        $wait *= 1 + mt_rand() / mt_getrandmax() / 2; // never sooner than the node said, and not all at once
        if (microtime(true) + $wait > $end) throw new RuntimeException($trouble);
        fprintf(STDERR, "%s again in %.1f s: %s\n", $event, $wait, $trouble);
        usleep((int) ($wait * 1e6));
    }
}

while (($line = fgets(STDIN)) !== false) {
    [$event, $revision, $payload] = explode(" ", rtrim($line, "\n"), 3);
    try {
        $answer = publish(explode(",", $argv[1]), getenv("TOKEN"), $argv[2], $event, $revision, $payload);
        echo "$event $answer\n";
    } catch (RuntimeException $refusal) {
        fwrite(STDERR, "$event refused: {$refusal->getMessage()}\n");
        exit(1);
    }
}
