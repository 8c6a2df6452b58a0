package main

import (
	"context"
	"log"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "points/ringfold/v1"
)

// A quiet stream sends a response every 5 seconds, so this much silence means a failure.
const silenceMax = 10 * time.Second

// Follow passes each new event to handle, until ctx ends or an error is permanent.
// To continue after a restart, store each checkpoint, and start the first request with it.
func (p Points) Follow(ctx context.Context, handle func(*pb.SubscribeResponse)) error {
	request := &pb.SubscribeRequest{AggregateTypes: []string{aggregate}}
	for ctx.Err() == nil {
		err := p.subscribe(ctx, request, handle)
		if code := status.Code(err); code != codes.Unavailable && code != codes.ResourceExhausted && code != codes.Canceled {
			return err
		}
		log.Printf("resuming the subscription after: %v", err)
		time.Sleep(time.Second)
	}
	return ctx.Err()
}

// subscribe reads one stream until it fails, and moves the request's start along.
func (p Points) subscribe(ctx context.Context, request *pb.SubscribeRequest, handle func(*pb.SubscribeResponse)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := p.store.Subscribe(ctx, request)
	if err != nil {
		return err
	}
	for {
		silence := time.AfterFunc(silenceMax, cancel)
		response, err := stream.Recv()
		silence.Stop()
		if err != nil {
			return err
		}
		handle(response)
		request.Start = &pb.SubscribeRequest_Checkpoint{Checkpoint: response.Checkpoint}
	}
}
