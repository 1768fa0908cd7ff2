package lend

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/cluster/identity"
	"caucus/internal/clock"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/server"
	"caucus/node/team"
)

// settleTimeout is how long a request waits for copies that are on their way.
const settleTimeout = 5 * time.Second

func (e *exchange) addRoutes(s *server.Server) {
	s.Route("GET /lending", server.Owner, func(c *gin.Context) (any, error) { return e.settle(c.Request.Context()), nil }).Doc(server.TagTeam, nil, api.Lending{},
		"Which online members have this node's lent model. Waits briefly for transfers in progress.")
	s.Route("GET /export", server.Owner, e.export).Query(exportQuery{}).Doc(server.TagFiles, nil, api.Export{},
		"Export this node's lent model or predictions as a file for --with.")
	s.OnRemove = append(s.OnRemove, func(string) bool {
		e.show() // an exported model may take the removed member's place, and the reply must mention that
		return false
	})
	s.OnLeave = append(s.OnLeave, e.takeBack)
}

// takeBack withdraws this node's copy before the node leaves its team. It returns a warning if no teammate can hear that.
func (e *exchange) takeBack(ctx context.Context) (note string) {
	if e.own.run == 0 { // this node has never lent anything
		return ""
	}
	e.awaitMembers(ctx)
	e.own.leave()
	e.settle(ctx)
	isOnline := func(m *team.Member) bool { return m.Online }
	if len(e.team.Cluster.Away()) == 0 || slices.ContainsFunc(e.team.CurrentView().Members[1:], isOnline) {
		return ""
	}
	return "no teammate was online. If they have your lent model, it keeps voting there. Ask one of them to remove you (caucus remove " +
		shell.Quote(e.team.Folder.Name()) + ")"
}

// awaitMembers waits until all members are online, or until settleTimeout. A node that was started only to leave the team has
// no connections at first. Without this wait, it would exit before any member got its withdrawal.
func (e *exchange) awaitMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	e.team.Await(ctx, func(*team.View) bool { return len(e.team.Cluster.Away()) == 0 })
	e.team.Refresh()
}

// settle waits until this node and the online members have each other's copies, or until settleTimeout.
func (e *exchange) settle(ctx context.Context) (l api.Lending) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	v := e.team.CurrentView()
	l.Holders, l.Fitting = []string{}, v.Self.IsCrossValidating()
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, m := range v.Members[1:] {
		asking.Go(func() {
			hasCopy, isSettled := e.settleWith(ctx, m.ID)
			mu.Lock()
			defer mu.Unlock()
			l.Pending = l.Pending || !isSettled
			if hasCopy {
				l.Holders = append(l.Holders, m.Name)
			}
		})
	}
	asking.Wait()
	slices.Sort(l.Holders)
	e.introduceOwners()
	e.show()
	e.team.Refresh()
	return l
}

func (e *exchange) settleWith(ctx context.Context, id identity.ID) (hasCopy, isSettled bool) {
	for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		m := e.team.CurrentView().Member(id)
		if m == nil || !m.CardPending && !takesOffers(m) {
			return false, true
		}
		if r, err := e.tell(ctx, m); err == nil && !r.Fetching && len(e.wanted(id)) == 0 {
			return r.HasYours, true
		}
		if !clock.Sleep(ctx, pause) {
			return false, false
		}
	}
}

func (e *exchange) export(c *gin.Context) (any, error) {
	name := cmp.Or(c.Query("name"), e.team.Folder.Name())
	if e.own.Refusal != nil {
		return nil, api.NewProblem(http.StatusConflict, e.own.Refusal.Error())
	}
	if e.own.File == nil || !e.own.MaySend(c.Request.Context().Done()) {
		return nil, api.NewProblem(http.StatusConflict, "this node lends nothing, so there is nothing to export. Turn on lending (--lend)")
	}
	if err := e.own.Policy.CheckPredictions(); err != nil {
		return nil, api.NewProblem(http.StatusConflict, err.Error())
	}
	file, err := WriteFile(e.team.Folder.Key(), name, e.team.OwnCard(), e.own.File, e.own.HeldOut)
	return api.Export{Name: name, File: file, Notes: e.own.Policy.Warnings()}, err
}

type exportQuery struct {
	Name string `query:"name" description:"the member's name in the file; by default the node's"`
}
