# One step of orders.py, with the generated Ruby client.
require "openapi_client"
include OpenapiClient

APP = "shop"
ORDER = "order/anna/9"
MATCH = "match/7"

def check(holds, value)
  raise "unexpected: #{value}" unless holds
end

def check_refused(code)
  yield
  raise "not refused with #{code}"
rescue ApiError => refusal
  check(refusal.code == 409 && refusal.response_body.include?(code), refusal)
end

def score(event, red, **fields)
  Payload.new(aps: Aps.new(event: event, content_state: { score: { red: red } }, **fields))
end

def arriving(minutes, **fields)
  PutRequest.new(
    state: { eta: { minutes: minutes } }, run: "9", users: ["anna"], attributes_type: "Order", attributes: {},
    alert: Alert.new(title: "Placed"), **fields
  )
end

def publish(id, payload, **options)
  ActivitiesApi.new.publish_to_activity(app: APP, activity: MATCH, idempotency_key: id, payload: payload, **options)
end

OpenapiClient.configure do |configuration|
  configuration.scheme, configuration.host = ENV.fetch("CARILLON_URL").split("://")
  configuration.access_token = ENV.fetch("CARILLON_TOKEN")
end
activities = ActivitiesApi.new

case ARGV[0]
when "place"
  %w[opened unchanged].each do |result|
    ack = activities.put_activity(APP, ORDER, arriving(25))
    check(ack.result == result && ack.watched, ack)
  end
when "move"
  finish = PutEntry.new(at_ms: (Time.now.to_i + 3600) * 1000, _end: true)
  ack = activities.put_activity(APP, ORDER, arriving(5, timeline: [finish]))
  check(ack.result == "updated", ack)
when "deliver"
  2.times { activities.end_activity(APP, ORDER, EndRequest.new) }
  check_refused("CRL-P109") { activities.put_activity(APP, ORDER, arriving(4)) }
when "start"
  start = score("start", 0, attributes_type: "Match", attributes: {}, alert: Alert.new(title: "Kick-off"))
  publish("start", start, user: ["anna"], topic: %w[red blue], _begin: true)
when "update"
  finish = TimelineEntry.new(at_ms: (Time.now.to_i + 3600) * 1000, payload: score("end", 1))
  batch = activities.publish_batch(APP, Batch.new(events: [
    Event.new(activity: MATCH, id: "1", payload: score("update", 1), timeline: [finish]),
    Event.new(activity: MATCH, id: "2", payload: score("update", 2)),
  ]))
  check(batch.results.map(&:status) == [202, 202], batch)
  state = activities.get_activity_state(APP, MATCH)
  check(state.id == "2", state)
  activity = activities.get_activity(APP, MATCH)
  check(activity.funnel.targeted == 3, activity)
  device = DevicesApi.new.list_devices(APP, user: "ben").devices[0]
  DevicesApi.new.update_device(APP, DeviceUpdate.new(user: "ben", device: device.device, language: "de"))
when "end"
  publish("end", Payload.new(aps: Aps.new(event: "end")))
  check_refused("CRL-P109") { publish("late", score("update", 3)) }
when "channel"
  channel = ChannelsApi.new.create_channel(APP, "news/1")
  check(!channel.channel_id.empty?, channel)
  ack = ChannelsApi.new.publish_to_channel(
    app: APP, channel: "news/1", idempotency_key: "1", payload: score("update", 1), important: false, prefer: "wait=30"
  )
  check(ack.outcome == "apns_accepted", ack)
else
  raise "unknown step"
end
