package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"points/model"
	pb "points/ringfold/v1"
)

const (
	aggregate = "points"
	timeout   = 30 * time.Second // For all attempts of a call.
)

// Points calls the aggregate of points.ts. Goroutines can share it.
type Points struct{ store pb.CustomerStoreClient }

func (p Points) Earn(ctx context.Context, customerID string, amount int64) error {
	return p.append(ctx, customerID, "earned", 1, model.PointsEarnedV1{Amount: amount}, nil)
}

// Spend decides on the current balance, and again if another writer has changed it meanwhile.
func (p Points) Spend(ctx context.Context, customerID string, amount int64) error {
	for {
		state, revision, err := p.Get(ctx, customerID)
		if err != nil {
			return err
		}
		if state.Balance < amount {
			return fmt.Errorf("%s has only %d points", customerID, state.Balance)
		}
		expected := &pb.ExpectedRevision{Kind: &pb.ExpectedRevision_Exact{Exact: revision}}
		err = p.append(ctx, customerID, "spent", 1, model.PointsSpentV1{Amount: amount}, expected)
		if Reason(err) != "REVISION_CONFLICT" {
			return err
		}
	}
}

// Get returns the state and its revision. An unknown or removed customer has no points.
func (p Points) Get(ctx context.Context, customerID string) (state model.PointsState, revision uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := p.store.Get(ctx, &pb.GetRequest{CustomerId: customerID, AggregateType: aggregate})
	if err == nil && response.Status == pb.GetResponse_STATUS_FOUND {
		err = json.Unmarshal(response.State, &state)
	}
	return state, response.GetRevision(), err
}

// append takes the version in the name of the data's type. Without it, a node would assume the model's default.
func (p Points) append(ctx context.Context, customerID, event string, version uint32, data any, expected *pb.ExpectedRevision) error {
	encoded, err := json.Marshal(data)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// Every attempt sends this id, so the event is stored once even if an answer is lost.
	id := uuid.New()
	_, err = p.store.Append(ctx, &pb.AppendRequest{
		CustomerId:       customerID,
		AggregateType:    aggregate,
		AppendId:         id[:],
		ExpectedRevision: expected,
		Events:           []*pb.ProposedEvent{{Type: event, Version: version, Data: encoded}},
	})
	return err
}

// Reason returns Ringfold's error code, or "" if the error is not a node's answer.
func Reason(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return info.Reason
		}
	}
	return ""
}
