source "$CLONE/test/docs/guides/three-machines.sh"
start_three_nodes
