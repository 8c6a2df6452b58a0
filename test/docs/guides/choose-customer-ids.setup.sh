start_node
cat >customers.csv <<'CSV'
Customer ID,First Name,Last Name,Email,Accepts Email Marketing,Total Spent,Total Orders,Tags
7001,Bo,Li,bo@example.com,no,0,0,
CSV
