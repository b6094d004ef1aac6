// One step of orders.py, with the generated Go client.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"time"

	"shop/carillon"
)

const app, order, match = "shop", "order/anna/9", "match/7"

var ctx = context.WithValue(context.Background(), carillon.ContextAccessToken, os.Getenv("CARILLON_TOKEN"))

func must[T any, R any](result T, _ R, err error) T {
	var refusal *carillon.GenericOpenAPIError
	if errors.As(err, &refusal) {
		log.Panic(err, string(refusal.Body()))
	} else if err != nil {
		log.Panic(err)
	}
	return result
}

func check(holds bool, value any) {
	if !holds {
		log.Panicf("unexpected: %+v", value)
	}
}

func checkRefused(err error, code string) {
	var refusal *carillon.GenericOpenAPIError
	check(errors.As(err, &refusal), err)
	check(refusal.Model().(carillon.Problem).Code == code, refusal.Model())
}

func score(event string, red int) carillon.Payload {
	state := map[string]any{"score": map[string]any{"red": red}}
	return carillon.Payload{Aps: carillon.Aps{Event: event, ContentState: state}}
}

func arriving(minutes int) carillon.PutRequest {
	return carillon.PutRequest{
		State: map[string]any{"eta": map[string]any{"minutes": minutes}}, Run: carillon.PtrString("9"),
		Users: []string{"anna"}, AttributesType: carillon.PtrString("Order"), Attributes: map[string]any{},
		Alert: &carillon.Alert{Title: "Placed"},
	}
}

func main() {
	configuration := carillon.NewConfiguration()
	configuration.Servers[0].URL = os.Getenv("CARILLON_URL")
	client := carillon.NewAPIClient(configuration)
	activities := client.ActivitiesAPI
	publish := func(id string, payload carillon.Payload) carillon.ApiPublishToActivityRequest {
		return activities.PublishToActivity(ctx, app, match).IdempotencyKey(id).Payload(payload)
	}
	put := activities.PutActivity(ctx, app, order)

	switch os.Args[1] {
	case "place":
		for _, result := range []string{"opened", "unchanged"} {
			ack := must(put.PutRequest(arriving(25)).Execute())
			check(ack.Result == result && ack.Watched, ack)
		}
	case "move":
		call := arriving(5)
		call.SetTimeline([]carillon.PutEntry{{AtMs: time.Now().Add(time.Hour).UnixMilli(), End: carillon.PtrBool(true)}})
		ack := must(put.PutRequest(call).Execute())
		check(ack.Result == "updated", ack)
		items := []carillon.PutBatchItem{{Activity: order, Put: &call}, {Activity: "other", End: &carillon.EndRequest{}}}
		results := must(activities.PutBatch(ctx, app).PutBatch(carillon.PutBatch{Events: items}).Execute()).Results
		check(results[0].Ack.GetResult() == "unchanged" && results[1].Status == 202, results)
	case "deliver":
		for repeat := 0; repeat < 2; repeat++ {
			must(activities.EndActivity(ctx, app, order).EndRequest(carillon.EndRequest{}).Execute())
		}
		_, _, err := put.PutRequest(arriving(4)).Execute()
		checkRefused(err, "CRL-P109")
	case "start":
		start := score("start", 0)
		start.Aps.SetAttributesType("Match")
		start.Aps.SetAttributes(map[string]any{})
		start.Aps.SetAlert(carillon.Alert{Title: "Kick-off"})
		must(publish("start", start).User([]string{"anna"}).Topic([]string{"red", "blue"}).Begin(true).Execute())
	case "update":
		first, second := carillon.NewEvent("1", score("update", 1)), carillon.NewEvent("2", score("update", 2))
		first.SetTimeline([]carillon.TimelineEntry{{AtMs: time.Now().Add(time.Hour).UnixMilli(), Payload: score("end", 1)}})
		first.SetActivity(match)
		second.SetActivity(match)
		events := carillon.Batch{Events: []carillon.Event{*first, *second}}
		batch := must(activities.PublishBatch(ctx, app).Batch(events).Execute())
		check(batch.Results[0].Status == 202 && batch.Results[1].Status == 202, batch)
		state := must(activities.GetActivityState(ctx, app, match).Execute())
		check(state.Id == "2", state)
		activity := must(activities.GetActivity(ctx, app, match).Execute())
		check(activity.Funnel.Targeted == 3, activity)
		device := must(client.DevicesAPI.ListDevices(ctx, app).User("ben").Execute()).Devices[0]
		change := carillon.DeviceUpdate{User: &device.User, Device: device.Device, Language: carillon.PtrString("de")}
		must(client.DevicesAPI.UpdateDevice(ctx, app).DeviceUpdate(change).Execute())
	case "end":
		must(publish("end", carillon.Payload{Aps: carillon.Aps{Event: "end"}}).Execute())
		_, _, err := publish("late", score("update", 3)).Execute()
		checkRefused(err, "CRL-P109")
	case "channel":
		channel := must(client.ChannelsAPI.CreateChannel(ctx, app, "news/1").Execute())
		check(channel.GetChannelId() != "", channel)
		ack := must(client.ChannelsAPI.PublishToChannel(ctx, app, "news/1").IdempotencyKey("1").
			Payload(score("update", 1)).Important(false).Prefer("wait=30").Execute())
		check(ack.GetOutcome() == "apns_accepted", ack)
	default:
		log.Panic("unknown step")
	}
}
