// The tests use some names that the newest release does not have. This file supplies them as aliases or extension
// methods. The script tests/scripts/released.sh compiles this file with the source of that release.
// Empty this file after each new release.
