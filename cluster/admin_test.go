package cluster_test

import (
	"slices"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

func asAdmin(c *cluster.Config) { c.Admin = true }

func TestRemovalNeedsValidAdministratorSignature(t *testing.T) {
	type removal = map[string]any
	for name, c := range map[string]struct {
		change   func(r, own, elsewhere removal) removal
		isObeyed bool
	}{
		"her removal, forwarded":      {func(r, _, _ removal) removal { return r }, true},
		"no signature":                {func(r, _, _ removal) removal { delete(r, "rotation"); return r }, false},
		"a member's signature":        {func(_, own, _ removal) removal { return own }, false},
		"her removal in another team": {func(_, _, elsewhere removal) removal { return elsewhere }, false},
		"another token":               {func(r, own, _ removal) removal { r["token"] = own["token"]; return r }, false},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			root := t.TempDir()
			bo, cy, eve := start(t, root, "bo"), start(t, root, "cy"), start(t, root, "eve")
			ana := start(t, root, "ana", asAdmin)
			elsewhere := ana.SignedRemoval(cy.Self())
			must.NoError(t, ana.Joiner.Leave())
			ana.stop(ana.Close)
			ana = start(t, root, "ana", asAdmin)
			ana.invite(bo, cy, eve)
			eve.sees("ana bo cy")
			before := bo.Membership().Tag()
			eve.SendRemoval(c.change(ana.SignedRemoval(cy.Self()), eve.SignedRemoval(cy.Self()), elsewhere))
			if isObeyed := bo.Membership().Tag() != before; isObeyed != c.isObeyed {
				t.Errorf("obeyed: %v, want %v", isObeyed, c.isObeyed)
			}
		})
	}
}

func TestMemberListAppliesOnlyAdminSignedRemovals(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana := start(t, root, "ana", asAdmin)
		bo, cy, di, eve := start(t, root, "bo"), start(t, root, "cy"), start(t, root, "di"), start(t, root, "eve")
		ana.invite(bo, cy, di, eve)
		bo.sees("ana cy di eve")
		bo.stop(bo.Close)
		ana.remove("cy")
		di.stop(di.Close)
		eve.ListAsRemoved(di.Self().ID)
		bo = start(t, root, "bo")
		bo.join(eve)
		if knowsCy, knowsDi := bo.IsKnownMember(cy.Self().ID), bo.IsKnownMember(di.Self().ID); knowsCy || !knowsDi {
			t.Errorf("bo knows cy: %v, and di: %v", knowsCy, knowsDi)
		}
	})
}

func TestRemovalCannotClaimAdminRoleInTeamWithoutAdmin(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana, bo, cy, eve := start(t, root, "ana"), start(t, root, "bo"), start(t, root, "cy"), start(t, root, "eve")
		ana.invite(bo, cy, eve)
		eve.sees("ana bo cy")
		bo.stop(bo.Close)
		eve.ClaimByRemoval(t.Context(), cy.Self())
		bo = start(t, root, "bo")
		bo.join(eve)
		time.Sleep(time.Minute)
		for _, n := range []*node{ana, bo} {
			if admin := n.Membership().Administrator(); admin.ID != "" || !slices.Equal(admin.Conflicts, []string{"eve"}) {
				t.Errorf("%s has %+v", n.Self().Name, admin)
			}
		}
	})
}

func TestStoredRemovalWithoutSignatureStillOpens(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana := start(t, root, "ana")
		ana.stop(ana.Close)
		const stored = `[{"id": "gone", "name": "cy", "by": "", "by_name": "", "time": "2026-12-01T10:00:00Z", "number": 1}]`
		must.WriteFile(t, ana.folder.Path("removals.json"), stored)
		ana = start(t, root, "ana")
		ana.invite(start(t, root, "bo"))
		ana.sees("bo")
		ana.remove("bo")
		if got := ana.Membership().Removals; len(got) != 2 || got[0].Name != "cy" || got[1].Name != "bo" {
			t.Errorf("got %+v", got)
		}
	})
}
