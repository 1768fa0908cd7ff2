package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/onnx"
	"caucus/node/model/llm"
	"caucus/node/model/upstream"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestDoctorFindsNoFaultInAHealthyLanguageModel(t *testing.T) {
	simulation.Run(t, testDoctorFindsNoFaultInAHealthyLanguageModel)
}

func testDoctorFindsNoFaultInAHealthyLanguageModel(t *simulation.T) {
	server := t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"choices":[{"message":{"content":"setosa"}}],"usage":{"total_tokens":12}}`)
	}))
	model, err := llm.Open(server, "llama3.2", "", upstream.Options{Machine: t.Local.Machine, Labels: dataset.Iris().Labels, Columns: dataset.Iris().Columns}, nil)
	must.NoError(t, err)
	n := start(t, t.TempDir(), "ana", model)
	found, err := clientOf(n).Doctor(t.Context())
	if err != nil || !found[len(found)-1].OK {
		t.Errorf("%+v, %v", found, err)
	}
}

// stump is a file of XGBoost without names. It says the second label if one of its two columns is below 90.
const stump = `{"learner":{"objective":{"name":"binary:logistic"},"learner_model_param":{"base_score":"0.5","num_feature":"2"},
	"gradient_booster":{"name":"gbtree","model":{"tree_info":[0],"trees":[{"left_children":[1,-1,-1],"right_children":[2,-1,-1],
	"split_indices":[%d,0,0],"split_conditions":[90,5,-5],"default_left":[0,0,0]}]}}}}`

func TestModelFileWithOtherFeatureOrderDoesNotVote(t *testing.T) {
	simulation.Run(t, testModelFileWithOtherFeatureOrderDoesNotVote)
}

func testModelFileWithOtherFeatureOrderDoesNotVote(t *simulation.T) {
	root := t.TempDir()
	_, pears, _ := strings.Cut(fruits("pear", 150), "\n")
	ana := startWith(t, root, "ana", fruits("plum", 30)+pears)
	for weightAt, note := range []string{"assuming the feature order of ana", "their order is uncertain"} {
		model, err := onnx.Load(fmt.Appendf(nil, stump, weightAt), onnx.Options{})
		must.NoError(t, err)
		n := start(t, root, fmt.Sprint("file", weightAt), model, ana)
		shows(t, n, "/members", note)
	}
	shows(t, ana, "/consensus?weight=152&width=16&wait=all", "all 2 predict pear")
}

// shows waits until a reply has these words.
func shows(t testing.TB, n *running, path, words string) {
	t.Helper()
	eventually(t, words, func() string {
		if reply := get(n, path, nodetest.Password(n.Node)); !strings.Contains(reply, words) {
			return reply
		}
		return words
	})
}
