# `ringfold recover` needs the directory of a stopped node, and the other steps need a running one.
start_node
stop_background node
start_node --data-dir running
