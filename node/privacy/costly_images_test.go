//go:build full

package privacy_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/images"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestPredictionRoutesRejectCostlyImageFromGuest(t *testing.T) {
	simulation.RunAlone(t, testPredictionRoutesRejectCostlyImageFromGuest)
}

func testPredictionRoutesRejectCostlyImageFromGuest(t *simulation.T) {
	ana := start(t, photographer(t, "ana"))
	file := []byte("RIFF\x12\x00\x00\x00WEBPVP8L\x05\x00\x00\x00\x2f\x57\xdb\xd5\x06\x00") // 7000 x 7000 pixels
	cells, _ := json.Marshal([]string{images.Inline(file)})
	has(t, ana.upload("/predict", file), "400 ", "without the password")
	has(t, ana.stranger("POST /consensus "+string(cells)), "400 ", "without the password")
	has(t, ana.stranger(`POST /consensus/table {"csv":"picture\na\n","pictures":`+string(cells)+"}"), "400 ", "without the password")
	cells, _ = json.Marshal([]string{images.Inline(photo(t, 240, 40, 1)), ""})
	has(t, ana.stranger(`POST /consensus/table {"csv":"picture\na\nb\n","pictures":`+string(cells)+"}"), "200 ", "a,day")
}

func TestLabelledImagesOverLimitGetANote(t *testing.T) {
	simulation.RunAlone(t, testLabelledImagesOverLimitGetANote)
}

func testLabelledImagesOverLimitGetANote(t *simulation.T) {
	ana := start(t, photographer(t, "ana"))
	test := api.TestTable{CSV: "picture,label\n" + strings.Repeat("a.jpg,day\n", 3500)}
	file := photo(t, 240, 8, 1)
	for i := range 3500 {
		test.Pictures = append(test.Pictures, images.Inline(append(file, byte(i), byte(i>>8))))
	}
	labels, err := ana.owner.AddTable(t.Context(), test)
	must.NoError(t, err)
	has(t, labels.Note, "500 of 3500 rows exceed")
}

// A few bytes can be a large picture, so small questions of strangers take turns, too.
func TestConcurrentGuestImageRequestsAreLimited(t *testing.T) {
	simulation.RunAlone(t, testConcurrentGuestImageRequestsAreLimited)
}

func testConcurrentGuestImageRequestsAreLimited(t *simulation.T) {
	ana := start(t, photographer(t, "ana"))
	for range 2 { // the node waits for their questions
		stranger, err := t.Local.Dial(t.Context(), &net.Dialer{}, strings.TrimPrefix(ana.URL(), "http://"))
		must.NoError(t, err)
		defer stranger.Close()
		fmt.Fprint(stranger, "POST /consensus HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\n")
		status, err := bufio.NewReader(stranger).ReadString('\n')
		must.NoError(t, err)
		has(t, status, "100 Continue")
	}
	has(t, ana.stranger(`POST /consensus ["a"]`), "503 ", "try again")
	cells, _ := json.Marshal([]string{images.Inline(photo(t, 240, 40, 1))})
	has(t, ana.asOwner("POST /consensus "+string(cells)), "200 ", `"label":"day"`)
}
