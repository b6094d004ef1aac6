// Shows an order on its customer's Lock Screen. Generate the client first. Both calls are safe to repeat:
//
//	openapi-generator-cli generate -i http://127.0.0.1:7781/v1/openapi-backend.json -g go -o carillon \
//	    -p packageName=carillon,withGoMod=false --global-property apiTests=false
//	export CARILLON_NODES=http://127.0.0.1:7781 CARILLON_APP=cricket CARILLON_TOKEN=…
//	go run . anna 9 2030-01-01T18:30:00Z    # order 9 arrives then
//	go run . anna 9 delivered
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"shop/carillon"
)

// swiftDate returns a time as Swift's JSONDecoder reads a Date: in seconds since 2001, not since 1970.
func swiftDate(moment time.Time) float64 {
	return moment.Sub(time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)).Seconds()
}

// Cards shows orders. It keeps no state of its own.
type Cards struct {
	api *carillon.ActivitiesAPIService
	app string
}

// Show starts the order's card or updates it. A call that changes nothing sends no push.
func (cards Cards) Show(ctx context.Context, user, order string, eta time.Time) (*carillon.PutAck, error) {
	call := carillon.NewPutRequest(map[string]any{"status": "on the way", "eta": swiftDate(eta)})
	call.SetRun(order)
	call.SetPriority(10) // A locked phone may hold back the default of 5.
	call.SetUsers([]string{user})
	call.SetAttributesType("OrderAttributes")
	call.SetAttributes(map[string]any{"order": order})
	call.SetAlert(carillon.Alert{Title: "Your order", Body: "It is on the way", Sound: carillon.PtrString("default")})
	// With a revision, an attempt that timed out cannot arrive late and undo a newer call.
	call.SetRevision(time.Now().UnixMicro())
	call.SetRevisionIsClock(true)
	ack, _, err := cards.api.PutActivity(ctx, cards.app, "order/"+user).PutRequest(*call).Execute()
	return ack, explained(err)
}

// Finish ends the order's card. A Show that arrives later is refused, because its run has ended.
func (cards Cards) Finish(ctx context.Context, user, order string) (*carillon.PutAck, error) {
	call := carillon.EndRequest{Run: &order, State: map[string]any{"status": "delivered"}}
	ack, _, err := cards.api.EndActivity(ctx, cards.app, "order/"+user).EndRequest(call).Execute()
	return ack, explained(err)
}

// explained adds the node's code and explanation to a refusal.
func explained(err error) error {
	var refusal *carillon.GenericOpenAPIError
	if errors.As(err, &refusal) {
		if problem, ok := refusal.Model().(carillon.Problem); ok {
			return fmt.Errorf("%s: %s", problem.Code, problem.Detail)
		}
	}
	return err
}

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: go run . USER ORDER TIME|delivered")
	}
	user, order, status := os.Args[1], os.Args[2], os.Args[3]
	retrying, err := NewRetrying(strings.Split(os.Getenv("CARILLON_NODES"), ","))
	if err != nil {
		log.Fatal(err)
	}
	configuration := carillon.NewConfiguration()
	configuration.HTTPClient = &http.Client{Transport: retrying, Timeout: 30 * time.Second}
	configuration.AddDefaultHeader("Authorization", "Bearer "+os.Getenv("CARILLON_TOKEN"))
	cards := Cards{carillon.NewAPIClient(configuration).ActivitiesAPI, os.Getenv("CARILLON_APP")}

	var ack *carillon.PutAck
	var eta time.Time
	if status == "delivered" {
		ack, err = cards.Finish(context.Background(), user, order)
	} else if eta, err = time.Parse(time.RFC3339, status); err == nil {
		ack, err = cards.Show(context.Background(), user, order, eta)
	}
	if err != nil {
		log.Fatal(err)
	}
	for _, warning := range ack.Warnings {
		log.Println("warning:", warning.GetText())
	}
	fmt.Println(ack.Result)
}
