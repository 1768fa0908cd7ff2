// Package bench measures the speed of the program as users run it (make bench). Each result is a ratio to a baseline that is
// measured in the same run, so the speed of the machine does not matter.
package bench
