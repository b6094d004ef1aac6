<?php
// One step of orders.py, with the generated PHP client.

use OpenAPI\Client\Api\{ActivitiesApi, ChannelsApi, DevicesApi};
use OpenAPI\Client\{ApiException, Configuration};
use OpenAPI\Client\Model\{Alert, Aps, Batch, DeviceUpdate, EndRequest, Event, Payload};
use OpenAPI\Client\Model\{PutEntry, PutRequest, TimelineEntry};

// In place of Composer's autoloader.
require 'GuzzleHttp/autoload.php';
spl_autoload_register(function (string $class): void {
    if (str_starts_with($class, 'OpenAPI\\Client\\')) {
        require 'carillon/lib/' . strtr(substr($class, strlen('OpenAPI\\Client\\')), '\\', '/') . '.php';
    }
});

const APP = 'shop';
const ORDER = 'order/anna/9';
const GAME = 'match/7';

function check(bool $holds, mixed $value): void
{
    if (!$holds) {
        throw new LogicException("unexpected: $value");
    }
}

function checkRefused(callable $call, string $code): void
{
    try {
        $call();
        throw new LogicException("not refused with $code");
    } catch (ApiException $refusal) {
        check($refusal->getResponseObject()->getCode() === $code, $refusal);
    }
}

function score(string $event, int $red, array $fields = []): Payload
{
    $aps = new Aps(['event' => $event, 'content_state' => ['score' => ['red' => $red]]] + $fields);
    return new Payload(['aps' => $aps]);
}

function arriving(int $minutes): PutRequest
{
    return new PutRequest([
        'state' => ['eta' => ['minutes' => $minutes]], 'run' => '9', 'users' => ['anna'], 'attributes_type' => 'Order',
        'attributes' => new stdClass(), 'alert' => new Alert(['title' => 'Placed']),
    ]);
}

Configuration::getDefaultConfiguration()->setHost(getenv('CARILLON_URL'))->setAccessToken(getenv('CARILLON_TOKEN'));
$activities = new ActivitiesApi();
$publish = fn (string $id, Payload $payload, array $options = []) => $activities->publishToActivity(
    ['app' => APP, 'activity' => GAME, 'idempotency_key' => $id, 'payload' => $payload] + $options
);

switch ($argv[1]) {
    case 'place':
        foreach (['opened', 'unchanged'] as $result) {
            $ack = $activities->putActivity(APP, ORDER, arriving(25));
            check($ack->getResult() === $result && $ack->getWatched(), $ack);
        }
        break;
    case 'move':
        $end = new PutEntry(['at_ms' => (time() + 3600) * 1000, 'end' => true]);
        $ack = $activities->putActivity(APP, ORDER, arriving(5)->setTimeline([$end]));
        check($ack->getResult() === 'updated', $ack);
        break;
    case 'deliver':
        for ($repeat = 0; $repeat < 2; $repeat++) {
            $activities->endActivity(APP, ORDER, new EndRequest());
        }
        checkRefused(fn () => $activities->putActivity(APP, ORDER, arriving(4)), 'CRL-P109');
        break;
    case 'start':
        $alert = new Alert(['title' => 'Kick-off']);
        $card = ['attributes_type' => 'Match', 'attributes' => new stdClass(), 'alert' => $alert];
        $publish('start', score('start', 0, $card), ['user' => ['anna'], 'topic' => ['red', 'blue'], 'begin' => true]);
        break;
    case 'update':
        $end = new TimelineEntry(['at_ms' => (time() + 3600) * 1000, 'payload' => score('end', 1)]);
        $batch = $activities->publishBatch(APP, new Batch(['events' => [
            new Event(['activity' => GAME, 'id' => '1', 'payload' => score('update', 1), 'timeline' => [$end]]),
            new Event(['activity' => GAME, 'id' => '2', 'payload' => score('update', 2)]),
        ]]));
        check(array_map(fn ($result) => $result->getStatus(), $batch->getResults()) === [202, 202], $batch);
        $state = $activities->getActivityState(APP, GAME);
        check($state->getId() === '2', $state);
        $activity = $activities->getActivity(APP, GAME);
        check($activity->getFunnel()->getTargeted() === 3, $activity);
        $devices = new DevicesApi();
        $device = $devices->listDevices(APP, user: 'ben')->getDevices()[0]->getDevice();
        $devices->updateDevice(APP, new DeviceUpdate(['user' => 'ben', 'device' => $device, 'language' => 'de']));
        break;
    case 'end':
        $publish('end', new Payload(['aps' => new Aps(['event' => 'end'])]));
        checkRefused(fn () => $publish('late', score('update', 3)), 'CRL-P109');
        break;
    case 'channel':
        $channels = new ChannelsApi();
        $channel = $channels->createChannel(APP, 'news/1');
        check($channel->getChannelId() != '', $channel);
        $ack = $channels->publishToChannel([
            'app' => APP, 'channel' => 'news/1', 'idempotency_key' => '1', 'payload' => score('update', 1),
            'important' => false, 'prefer' => 'wait=30',
        ]);
        check($ack->getOutcome() === 'apns_accepted', $ack);
        break;
    default:
        throw new LogicException('unknown step');
}
