# The reader starts in a fresh clone. This stand-in is built already and has no dependencies of its own, so the page's
# npm commands run offline and leave the repository unchanged.
mkdir ringfold
node -p "const { name, version, type, bin, exports } = require('$CLONE/package.json');
  JSON.stringify({ name, version, type, bin, exports })" >ringfold/package.json
ln -s "$CLONE"/{bin,dist,examples} ringfold
cd ringfold
