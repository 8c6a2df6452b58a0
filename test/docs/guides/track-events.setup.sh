link_package @segment/analytics-next
link_package @segment/analytics-node
