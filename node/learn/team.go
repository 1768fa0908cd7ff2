package learn

import (
	"context"
	"encoding/json"
	"reflect"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// Start lets a node learn from its labelled rows, and from those of the members in labelsFrom.
func Start(t *team.Team, labelsFrom []string) (*Learner, error) {
	l, err := New(t.Folder, labelsFrom, t.Log)
	if err != nil {
		return nil, err
	}
	if l.tell = t.Cluster.SetNews; len(l.own) > 0 {
		l.tell(newsOf(l.own))
	}
	t.Cluster.HandleFetch(topicLabels, l.send)
	t.Cluster.Handle(topicLabels, func(context.Context, identity.ID, []byte) ([]byte, error) { return json.Marshal(l.Rows()) })
	t.Collect(10*time.Second,
		func(m *team.Member) bool { return l.Hear(m.ID, m.Name, m.News) },
		func(ctx context.Context, m *team.Member) error { return l.fetch(ctx, t.Cluster, m) })
	t.Update(func(f *team.Facts) { f.Trust = l.trust() })
	t.Watch(func(ctx context.Context, v *team.View) {
		planned := l.again
		if l.Learn(ctx, v); l.again.After(planned) {
			time.AfterFunc(time.Until(l.again), t.Changed)
		}
		if trust := l.trust(); !reflect.DeepEqual(trust, v.Trust) {
			t.Update(func(f *team.Facts) { f.Trust = trust })
		}
	})
	return l, nil
}

// trust returns what a view needs of the weights.
func (l *Learner) trust() team.Trust {
	learnt := l.Weights()
	trust := team.Trust{Reason: learnt.Reason, Power: learnt.Power, Off: learnt.Off, Of: map[identity.ID]float64{}}
	for _, m := range learnt.Members {
		if learnt.Labels > 0 {
			trust.Of[identity.ID(m.Node)] = m.Weight * float64(len(learnt.Members))
		}
	}
	if learnt.Method == api.Learnt {
		trust.Best = identity.ID(learnt.Members[mostTrusted(learnt.Members)].Node)
	}
	return trust
}

// Labelled returns the same rows as Rows, as people give them.
func (l *Learner) Labelled() (labelled []api.Labelled) {
	for _, row := range l.Rows() {
		labelled = append(labelled, api.Labelled{Features: &api.Features{ByName: row.Features}, Label: row.Label})
	}
	return labelled
}
