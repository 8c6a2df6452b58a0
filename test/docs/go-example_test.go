// go-example.process.test.ts builds this file with examples/go, and starts the server for each example.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	pb "points/ringfold/v1"
)

func Example_standardDetails() {
	node, _ := grpc.Dial(os.Getenv("ADDRESS"), grpc.WithInsecure(), grpc.WithMaxHeaderListSize(8192))
	defer node.Close()
	for _, id := range []string{"busy", "broken"} {
		_, err := pb.NewCustomerStoreClient(node).Get(context.Background(), &pb.GetRequest{CustomerId: id})
		s := status.Convert(err)
		info := s.Details()[0].(*errdetails.ErrorInfo)
		fmt.Printf("%v %.10q %s %s %.5v\n", s.Code(), s.Message(), info.Domain, info.Reason, info.Metadata)
		fmt.Println(Reason(err), retryDelay(s))
	}
	// Output:
	// ResourceExhausted "100 % busy" ringfold RESOURCE_EXHAUSTED map[limit:5]
	// RESOURCE_EXHAUSTED 1.25s
	// FailedPrecondition "яяяяяяяяяя" ringfold FOLD_FAILED map[cause:яяяяя]
	// FOLD_FAILED 0s
}

func retryDelay(s *status.Status) time.Duration {
	info, _ := s.Details()[len(s.Details())-1].(*errdetails.RetryInfo)
	return info.GetRetryDelay().AsDuration()
}

func ExamplePoints_Spend() {
	channel, _ := Connect([]string{os.Getenv("ADDRESS")})
	defer channel.Close()
	points, ctx := Points{pb.NewCustomerStoreClient(channel)}, context.Background()
	fmt.Println(Reason(points.Earn(ctx, "ada", -1)), points.Earn(ctx, "ada", 10))
	results := make(chan error)
	for i := 0; i < 8; i++ {
		go func() { results <- points.Spend(ctx, "ada", 3) }()
	}
	counts := map[string]int{}
	for i := 0; i < 8; i++ {
		counts[fmt.Sprint(<-results)]++
	}
	fmt.Println(counts)
	// Output:
	// INVALID_EVENT <nil>
	// map[<nil>:3 ada has only 1 points:5]
}
