package server

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

var (
	// optionNames are the names in a URL that are no columns.
	optionNames = []string{"method", "quorum", "timeout", "wait"}
	// rowOptionNames may stand among the values of a row. They can be columns, too.
	rowOptionNames = []string{"here", "for"}
)

// ParseOptions checks how somebody wants to ask, in the body or in the URL.
func (s *Server) ParseOptions(given *api.Options, query url.Values) (consensus.Options, error) {
	if err := s.MergeOptions(given, query); err != nil {
		return consensus.Options{}, err
	}
	o := consensus.Options{Method: given.Method, For: given.For, WaitAll: given.Wait == "all" || given.Quorum > 0, Show: given.Show, Why: given.Why, Here: given.Here, Unlisted: given.Unlisted}
	switch given.Method {
	case "", api.Auto, api.Majority, api.Soft, api.Learnt:
	default:
		return o, fmt.Errorf("there is no method %q: use auto, majority, soft or learnt", given.Method)
	}
	if given.For != "" && given.For != api.ForMe && given.For != api.ForAnyone {
		return o, fmt.Errorf("for=%.40s is unknown: use for=me or for=anyone", given.For)
	}
	if given.Wait != "" && given.Wait != "all" {
		return o, fmt.Errorf("wait=%s is unknown: leave it out, or use wait=all", given.Wait)
	}
	if given.Timeout != "" {
		var err error
		if o.Timeout, err = time.ParseDuration(given.Timeout); err != nil || o.Timeout <= 0 || o.Timeout > time.Minute {
			return o, fmt.Errorf("timeout=%s is not a time up to a minute, such as 2s or 500ms", given.Timeout)
		}
	}
	return o, nil
}

// MergeOptions takes what the body does not say from the URL, and from the node. Each route that takes rows comes here.
func (s *Server) MergeOptions(o *api.Options, query url.Values) error {
	o.Here = o.Here || s.Here
	o.Method = cmp.Or(o.Method, query.Get("method"))
	o.Timeout = cmp.Or(o.Timeout, query.Get("timeout"))
	o.Wait = cmp.Or(o.Wait, query.Get("wait"))
	if quorum := query.Get("quorum"); quorum != "" && o.Quorum == 0 {
		n, err := strconv.Atoi(quorum)
		if err != nil {
			return fmt.Errorf("quorum=%.40s is not a whole number", quorum)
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

// setOption reads one of the rowOptionNames. Nothing switches off here=true.
func setOption(o *api.Options, name, value string) error {
	switch word := strings.ToLower(value); {
	case name == "for" && slices.Contains([]string{"", api.ForMe, api.ForAnyone}, word):
		o.For = cmp.Or(o.For, word)
	case name == "for":
		return fmt.Errorf("for=%.40s is unknown: use for=me or for=anyone", value)
	case slices.Contains([]string{"true", "1", "yes", "on", ""}, word): // also a bare ?here
		o.Here = true
	case !slices.Contains([]string{"false", "0", "no", "off"}, word):
		return fmt.Errorf("here=%.40s is unknown: use here=true or here=false", value)
	}
	return nil
}

// takeRowOptions finds settings among the values of rows. A column of the own table is never a setting. That of a
// teammate keeps its value, but the setting counts as well: else a teammate could make rows leave this machine.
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
			// A card does not name the columns that its model leaves out. A typo in "here" must not let a row leave.
			mayBeLeftOut := err != nil && name == "for" && len(v.Form.LeftOut) > 0
			if isColumn || mayBeLeftOut {
				continue
			}
			if err != nil {
				return fmt.Errorf(`%w. If it is a column, send the values as JSON: {"features": {%q: ...}}`, err, name)
			}
			delete(row.ByName, name)
		}
	}
	return nil
}
