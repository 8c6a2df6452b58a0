// Points lets three customers earn and spend points, and follows their events.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	pb "points/ringfold/v1"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: points HOST:PORT...")
	}
	channel, err := Connect(os.Args[1:])
	check(err)
	defer channel.Close()
	points, ctx := Points{pb.NewCustomerStoreClient(channel)}, context.Background()

	responses := make(chan *pb.SubscribeResponse)
	go func() { check(points.Follow(ctx, func(response *pb.SubscribeResponse) { responses <- response })) }()
	<-responses // The subscription now gets every event that follows.

	customerIDs := []string{"ada", "ben", "cleo"}
	go func() {
		for round := 0; round < 30; round++ {
			customerID := customerIDs[round%len(customerIDs)]
			check(points.Earn(ctx, customerID, 10))
			check(points.Spend(ctx, customerID, 3))
			time.Sleep(300 * time.Millisecond) // Leaves you time to kill a node.
		}
	}()
	for spentCount := 0; spentCount < 30; {
		for _, item := range (<-responses).Events {
			fmt.Printf("%s %d: %s %s\n", item.Event.CustomerId, item.Event.Revision, item.Event.Type, item.Event.Data)
			if item.Event.Type == "spent" {
				spentCount++
			}
		}
	}
	for _, customerID := range customerIDs {
		state, _, err := points.Get(ctx, customerID)
		check(err)
		fmt.Printf("%s has %d points\n", customerID, state.Balance)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
