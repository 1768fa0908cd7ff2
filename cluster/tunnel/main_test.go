package tunnel_test

import (
	"flag"
	"fmt"
	"testing"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		fmt.Println("-short skips these tests: they wait for real servers")
		return
	}
	m.Run()
}
