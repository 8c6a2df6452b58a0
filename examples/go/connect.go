package main

import (
	_ "embed"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	_ "google.golang.org/grpc/health" // Without this import, gRPC skips the health checks.
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
)

//go:embed grpc-service-config.json
var serviceConfig string

// Connect returns a channel that spreads calls over the healthy nodes, and retries those that are safe to repeat.
func Connect(addresses []string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, address := range addresses {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
	}
	nodes := manual.NewBuilderWithScheme("ringfold")
	nodes.InitialState(state)
	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = time.Second
	return grpc.Dial("ringfold:///cluster",
		grpc.WithResolvers(nodes),
		grpc.WithInsecure(),
		grpc.WithDefaultServiceConfig(serviceConfig),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 20 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20), grpc.MaxRetryRPCBufferSize(5<<20)))
}
