start_node
link_package standardwebhooks
echo '{"consent":"email-marketing"}' > lapsed.json
ringfold segments define lapsed lapsed.json
