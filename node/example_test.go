package node_test

import (
	"context"
	"fmt"
	"os"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
)

// Three nodes with different models form a team, and the last one is asked for the joint answer.
func ExampleStart() {
	ctx := context.Background()
	computer := machine.This()
	computer.Home = orPanic(os.MkdirTemp("", "caucus-")) // the nodes keep their files here
	defer os.RemoveAll(computer.Home)

	var n *node.Node
	var join []identity.Link
	for _, kind := range []string{"knn", "tree", "bayes"} {
		model := orPanic(train.New(ctx, dataset.Iris(), train.Options{Kind: kind}))
		n = orPanic(node.Start(ctx, node.Config{Name: kind, Model: model, Join: join, Listen: "127.0.0.1:0", Machine: computer}))
		defer n.Close()
		if err := <-n.Joined(); err != nil {
			panic(err)
		}
		join = []identity.Link{orPanic(identity.ParseLink(n.JoinLink()))}
	}

	flower := api.Features{List: ml.Row{ml.Number(5.1), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}
	answer := orPanic(api.NewClient(n.URL(), "").Consensus(ctx, flower, api.Options{Wait: "all", Timeout: "1m"}))
	fmt.Println(answer.Label)
	// Output: setosa
}

func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
