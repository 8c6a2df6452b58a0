# The reader has a repository, a Go module, quicktype, and a Python with Flask, mypy and the client.
link_package quicktype
ln -s ../quicktype/dist/index.js node_modules/.bin/quicktype
git init --quiet
git config user.name Reader
git config user.email reader@example.com
go mod init shop
PATH=$(dirname "$NEWEST_PYTHON"):$PATH
export PYTHONPATH=$CLONE/clients/python/src PYTHONDONTWRITEBYTECODE=1
