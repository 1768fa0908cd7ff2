package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

var (
	// optionNames are the query parameters that are always options, never columns.
	optionNames = []string{"method", "quorum", "timeout", "wait"}
	// rowOptionNames are options that may appear among the values of a row. A column may have the same name.
	rowOptionNames = []string{"here", "for"}
)

// ParseOptions merges the options of the body and the URL, and validates them.
func (s *Server) ParseOptions(c *gin.Context, given *api.Options, query url.Values) (consensus.Options, error) {
	if err := s.MergeOptions(given, query); err != nil {
		return consensus.Options{}, err
	}
	if given.Method == "learned" {
		given.Method = api.Learnt
	}
	o := consensus.Options{Method: given.Method, For: given.For, WaitAll: given.Wait == "all" || given.Quorum > 0, Show: given.Show, Explain: given.Why, Here: given.Here, Unlisted: given.Unlisted}
	o.MatchIDs = s.HasPassword(c.Request)
	o.IsOwner = o.MatchIDs
	o.NotJoined = s.NotJoined != nil && s.NotJoined()
	switch given.Method {
	case "", api.Auto, api.Majority, api.Soft, api.Learnt:
	default:
		return o, fmt.Errorf("unknown method %.40q: use auto, majority, soft or learnt", given.Method)
	}
	if given.For != "" && given.For != api.ForMe && given.For != api.ForAnyone {
		return o, fmt.Errorf("for=%.40s is unknown: use for=me or for=anyone", given.For)
	}
	if given.Wait != "" && given.Wait != "all" {
		return o, fmt.Errorf("wait=%s is unknown: leave it out, or use wait=all", given.Wait)
	}
	v := s.viewFor(c, s.Team.CurrentView()).Asked // so a client without the password cannot probe for hidden members
	if err := v.CheckWeights(given.Weights); err != nil {
		return o, fmt.Errorf("weights: %w", err)
	}
	o.Weights = given.Weights
	o.Live = given.Live
	o.IsTable = given.IsTable
	o.Method = consensus.MethodOf(v, o)
	o.Threshold = given.Threshold
	err := cmp.Or(s.setClassShares(v, &o), s.setTimeouts(c, given, &o))
	return o, err
}

// setClassShares completes the threshold "balanced". Its predictions would reveal the shares, which no card has.
func (s *Server) setClassShares(v *team.View, o *consensus.Options) error {
	if !o.Threshold.IsBalanced || len(v.Labels) == 0 {
		return nil
	}
	const instead = "Give the rare class a threshold of its own instead, such as its share of the rows"
	if !o.IsOwner {
		return problem(http.StatusUnauthorized, "the threshold balanced needs the password. "+instead)
	}
	o.Threshold.Classes = map[string]float64{}
	for class, share := range s.ClassShares {
		if l := v.ClassIndex(class); l >= 0 {
			o.Threshold.Classes[v.Labels[l]] += share
		}
	}
	if len(o.Threshold.Classes) == 0 {
		return errors.New("the threshold balanced needs the class shares of a training table, and this model has none here. " + instead)
	}
	return nil
}

// setTimeouts sets how long a round waits. Clients without the password get less, since they share a few request slots.
func (s *Server) setTimeouts(c *gin.Context, given *api.Options, o *consensus.Options) error {
	if given.Timeout == "" && !given.Patient {
		return nil
	}
	limit, inWords := time.Minute, "a minute"
	if s.HasPassword(c.Request) {
		limit, inWords = api.MaxWait, "an hour"
		ClearReplyTimeout(c)
	}
	if given.Timeout == "" {
		o.MinTimeout = limit
		return nil
	}
	timeout, err := time.ParseDuration(given.Timeout)
	if err != nil || timeout <= 0 || timeout > limit {
		return fmt.Errorf("timeout=%s is not a duration of up to %s, such as 2s or 500ms", given.Timeout, inWords)
	}
	o.Timeout = timeout
	return nil
}

// MergeOptions adds the URL's options to o, and sets o.Here if the node runs with --here. Every route that takes rows must
// call it, or rows that must stay on this machine could be sent to teammates.
func (s *Server) MergeOptions(o *api.Options, query url.Values) error {
	o.Here = o.Here || s.Here
	o.Method = cmp.Or(o.Method, query.Get("method"))
	o.Timeout = cmp.Or(o.Timeout, query.Get("timeout"))
	o.Wait = cmp.Or(o.Wait, query.Get("wait"))
	if quorum := query.Get("quorum"); quorum != "" && o.Quorum == 0 {
		n, err := strconv.Atoi(quorum)
		if err != nil {
			return fmt.Errorf("quorum=%.40s is not an integer", quorum)
		}
		o.Quorum = n
	}
	for _, name := range rowOptionNames {
		for _, value := range query[name] {
			if err := setOption(o, name, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// isURLOption reports whether MergeOptions reads a parameter of this name.
func isURLOption(name string) bool {
	return slices.Contains(optionNames, name) || slices.Contains(rowOptionNames, name)
}

// ignoredParameters returns a note for each parameter that MergeOptions does not read.
func ignoredParameters(query url.Values) (notes []string) {
	var ignored []string
	for name := range query {
		if !isURLOption(name) {
			ignored = append(ignored, name)
		}
	}
	slices.Sort(ignored)
	for _, name := range ignored[:min(len(ignored), api.MaxIgnored)] {
		notes = append(notes, api.IgnoredNote(name))
	}
	return notes
}

// setOption parses the option "for" or "here" into o. For privacy, here=false never resets an o.Here that is already true.
func setOption(o *api.Options, name, value string) error {
	switch word := strings.ToLower(value); {
	case name == "for" && slices.Contains([]string{"", api.ForMe, api.ForAnyone}, word):
		o.For = cmp.Or(o.For, word)
	case name == "for":
		return fmt.Errorf("for=%.40s is unknown: use for=me or for=anyone", value)
	case slices.Contains([]string{"true", "1", "yes", "on", ""}, word): // "" comes from ?here without a value
		o.Here = true
	case !slices.Contains([]string{"false", "0", "no", "off"}, word):
		return fmt.Errorf("here=%.40s is unknown: use here=true or here=false", value)
	}
	return nil
}

// takeRowOptions moves the options "here" and "for" out of the rows' values into o, unless this node's model has a column
// of that name. If only a teammate's model has one, the value serves as both column and option. Otherwise a teammate could
// name a column "here" to receive rows that here=true should keep on this machine.
func takeRowOptions(v *team.View, o *api.Options, rows ...api.Features) error {
	for _, name := range rowOptionNames {
		has := func(row api.Features) bool { _, ok := row.ByName[name]; return ok }
		if !slices.ContainsFunc(rows, has) || v.Self.Find(name) >= 0 {
			continue
		}
		isColumn := v.HasColumn(name)
		for _, row := range rows {
			if !has(row) {
				continue
			}
			err := setOption(o, name, row.ByName[name].String())
			// Accept an invalid value of "for" if it may be a column of the training file that the model does not use. Make
			// no such exception for "here": a typo such as here=ture must fail, not send the row to teammates.
			mayBeLeftOut := err != nil && name == "for" && len(v.Schema.LeftOut) > 0
			if isColumn || mayBeLeftOut {
				continue
			}
			if err != nil {
				return fmt.Errorf(`%w. If it is a feature, send the values as JSON: {"features": {%q: ...}}`, err, name)
			}
			delete(row.ByName, name)
		}
	}
	return nil
}
