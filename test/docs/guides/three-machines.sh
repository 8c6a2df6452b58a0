# The machines of the guides for operators, as addresses on loopback.
for machine in 1 2 3 4; do ip address add "10.0.0.$machine/32" dev lo; done

# start_three_nodes: the cluster of run-a-cluster.md without TLS, as the jobs node-1 to node-3.
start_three_nodes() {
  export RINGFOLD_GOSSIP_KEY=$(openssl rand -base64 32)
  name=node-1 start_node --data-dir node-1 --listen 10.0.0.1:7400
  for machine in 2 3; do
    start_background "node-$machine" 'Ringfold is' \
      ringfold start --data-dir "node-$machine" --listen "10.0.0.$machine:7400" --join 10.0.0.1:7403
  done
  start_background status 'healthy +3 nodes' ringfold status --watch --interval 250ms --control 10.0.0.1:7401
  stop_background status
}
