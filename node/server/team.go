package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/internal/advice"
	"caucus/node/api"
	"caucus/node/consensus/history"
	"caucus/node/consensus/wording"
	"caucus/node/team"
)

type membersQuery struct {
	Removing string `query:"removing" description:"a member to be removed; keepable then has those that teammates have met"`
}

func (s *Server) members(c *gin.Context) (any, error) {
	if s.Team.Cluster.Joiner.State().IsPending {
		s.Team.Cluster.Dialer.RedialOnRequest() // the user may be checking whether the join has worked
	}
	reply := s.Members(c.Request.Context())
	if name := c.Query("removing"); name != "" {
		for _, m := range s.Team.Cluster.Remover.MetByOthers(c.Request.Context(), name) {
			reply.Keepable = append(reply.Keepable, api.MemberKey{ID: string(m.ID), Name: m.Name})
		}
		reply.RemovalWarning = s.removalWarning(name)
	}
	return reply, nil
}

// removalWarning returns a warning if the removal of a member would cut others off, or "".
func (s *Server) removalWarning(nameOrID string) string {
	relay, ok := s.Team.Cluster.Remover.IsOnlyRelay(nameOrID)
	if !ok {
		return ""
	}
	const text = "Without the tunnel of %s, members in other networks cannot reach this node. " +
		"They need a join link with another tunnel."
	return fmt.Sprintf(text, relay.Name)
}

func keepOf(options api.RemoveOptions) cluster.Keep {
	keep := cluster.Keep{Offline: options.KeepOffline}
	if options.Shown != nil {
		keep.Shown = []identity.ID{}
	}
	for _, m := range options.Shown {
		keep.Shown = append(keep.Shown, identity.ID(m.ID))
	}
	return keep
}

func (s *Server) remove(c *gin.Context) (any, error) {
	var options api.RemoveOptions
	if c.Request.ContentLength != 0 {
		if err := DecodeJSON(c, &options); err != nil {
			return nil, err
		}
	}
	before := s.Team.CurrentView()
	for _, m := range before.Members {
		if m.Name == c.Param("name") && m.IsMailed() && !s.Team.Cluster.IsKnownMember(m.ID) {
			return nil, fmt.Errorf("%s votes from a model file. %w", m.Name, advice.RemoveModelFile)
		}
	}
	warning := s.removalWarning(c.Param("name"))
	lockedOut := s.Team.Cluster.Remover.LockedOut()
	removed, unconfirmed, err := s.Team.Cluster.Remover.Remove(c.Request.Context(), c.Param("name"), keepOf(options))
	if _, isDisk := errors.AsType[syscall.Errno](err); isDisk {
		const text = "%s is removed, but a restart would undo that on this node until its disk has space: %w"
		return nil, diskProblem(fmt.Errorf(text, removed.Name, err))
	} else if _, isRefused := errors.AsType[membership.NotAdminError](err); isRefused {
		return nil, problem(http.StatusForbidden, err.Error())
	} else if err != nil && s.forget(c.Param("name")) { // the member has left already, but an add-on still listed it
		removed.Name = c.Param("name")
	} else if errors.Is(err, cluster.ErrNoMember) && slices.ContainsFunc(before.Members, (*team.Member).IsMailed) {
		return nil, fmt.Errorf("%w. Does it vote from a model file? %w", err, advice.RemoveModelFile)
	} else if err != nil {
		return nil, err
	}
	s.forget(string(removed.ID))
	s.Team.Refresh()
	invitation := s.Members(c.Request.Context()).Invitation
	reply := api.Removed{Name: removed.Name, Unconfirmed: unconfirmed, Invitation: invitation, Warning: warning}
	for _, m := range lockedOut {
		if m.ID != removed.ID && !s.Team.Cluster.Keeper.IsOnThisSide(m.ID) { // a removal can lift a bar
			reply.LockedOut = append(reply.LockedOut, m.Name)
		}
	}
	for _, m := range s.Team.Cluster.Incompatible() {
		reply.Incompatible = append(reply.Incompatible, m.Name)
	}
	if options.KeepOffline {
		s.addKept(&reply, removed.ID, options.Shown)
	}
	for _, m := range s.Team.CurrentView().Members {
		if m.IsMailed() && (m.ID == removed.ID || before.Member(m.ID) == nil) {
			reply.Note = fmt.Sprintf("The exported model file of %s still votes on your node, until you remove it.", m.Name)
		}
	}
	return reply, nil
}

// addKept lists the offline members that a removal has kept. They need no link, so they are not unconfirmed. One that
// the user was shown does need it if no teammate has named it again.
func (s *Server) addKept(reply *api.Removed, removed identity.ID, shown []api.MemberKey) {
	isKept := map[identity.ID]bool{}
	for _, m := range s.Team.Cluster.Remover.Keepable() {
		reply.Kept = append(reply.Kept, m.Name)
		isKept[m.ID] = true
	}
	for _, m := range shown {
		if id := identity.ID(m.ID); id != removed && !isKept[id] && !s.Team.Cluster.IsKnownMember(id) {
			reply.Unconfirmed = append(reply.Unconfirmed, m.Name)
		}
	}
	reply.Unconfirmed = slices.DeleteFunc(reply.Unconfirmed, func(name string) bool { return slices.Contains(reply.Kept, name) })
}

func (s *Server) retire(c *gin.Context) (any, error) {
	retired, unconfirmed, err := s.Team.Cluster.Remover.Retire(c.Request.Context(), c.Param("name"))
	if _, isRefused := errors.AsType[membership.NotAdminError](err); isRefused {
		return nil, problem(http.StatusForbidden, err.Error())
	} else if err != nil {
		return nil, err
	}
	s.Team.Refresh()
	invitation := s.Members(c.Request.Context()).Invitation
	return api.Removed{Name: retired.Name, Unconfirmed: unconfirmed, Invitation: invitation}, nil
}

// forget tells the add-ons that a member was removed, and reports whether any of them knew it.
func (s *Server) forget(nameOrID string) (found bool) {
	for _, forget := range s.OnRemove {
		found = forget(nameOrID) || found
	}
	return found
}

func (s *Server) leave(c *gin.Context) (any, error) {
	s.Team.Cluster.Joiner.ForgetLinks() // or a pending join could lend the model after the add-ons have taken it back
	var notes []string
	for _, sayGoodbye := range s.OnLeave {
		notes = append(notes, sayGoodbye(c.Request.Context()))
	}
	if s.Setup.OnLeave != nil {
		notes = append(notes, s.Setup.OnLeave())
	}
	if s.Team.Cluster.Keeper.IsResignationLost() {
		notes = append(notes, "No member was connected, so they still take this node for their "+
			"administrator, and nobody can remove. To tell them, join by a member's link, and leave again.")
	}
	if err := s.Team.Cluster.Joiner.Leave(); err != nil {
		return nil, diskProblem(err)
	}
	s.Team.Refresh()
	alone := s.Members(c.Request.Context())
	alone.LeaveNote = strings.TrimSpace(strings.Join(notes, " "))
	return alone, nil
}

func (s *Server) rounds(*gin.Context) (any, error) {
	return s.Recent.List(s.Team.CurrentView(), history.MaxRounds), nil
}

// compare waits briefly for a running evaluation, which finds swapped classes. A student's node does not start one for that.
func (s *Server) compare(c *gin.Context) (any, error) {
	v := s.Team.CurrentView()
	if v.Role != api.Student {
		v = s.Await(c, weightsTimeout, func(v *team.View) bool { return v.Measured })
	}
	return v.Compare(), nil
}

// weightsTimeout is how long a request that should be quick waits for a running evaluation. After that, GET /weights
// replies that the node is still measuring.
const weightsTimeout = 3 * time.Second

func (s *Server) weights(c *gin.Context) (any, error) {
	v := s.Await(c, weightsTimeout, func(v *team.View) bool {
		ready := v.Measured
		for _, isReady := range s.WeightsReady {
			ready = ready && isReady(v)
		}
		return ready
	})
	return wording.Weights(v), nil
}

// Await returns the first view for which isReady is true, or the current view after the timeout.
func (s *Server) Await(c *gin.Context, timeout time.Duration, isReady func(*team.View) bool) *team.View {
	ctx, cancel := context.WithTimeout(c.Request.Context(), timeout)
	defer cancel()
	for _, notify := range s.OnAwait {
		done := notify()
		defer done()
	}
	return s.Team.Await(ctx, isReady)
}
