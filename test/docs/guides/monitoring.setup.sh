start_node --ephemeral
RINGFOLD_TOKEN=$(ringfold access grant ops --operate)
export RINGFOLD_TOKEN
link_package @opentelemetry/api
link_package @opentelemetry/sdk-trace
