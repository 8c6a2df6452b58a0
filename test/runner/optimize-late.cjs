// Loaded into the tests' processes and every Node.js process that they start. Most end before optimized code pays for
// its compilation, so V8 is told to optimize only much hotter functions.
require('node:v8').setFlagsFromString('--invocation-count-for-turbofan=50000');
