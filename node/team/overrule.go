package team

import "fmt"

// trustedFile, in the state directory, stores the node id of each name in --trust.
const trustedFile = "trusted.json"

// SetTrusted sets the members of --trust: see Member.IsTrusted. Call it before the cluster starts.
func (t *Team) SetTrusted(names []string) {
	trusted := OpenNamed(names, t.Folder, trustedFile, t.Log)
	t.Update(func(f *Facts) { f.Trusted = trusted })
}

// bindNames binds the free names of the set to the members of v that have them, and reports whether it bound any. A name
// that two members share stays free, since the view shows neither under it.
func (n *Named) bindNames(v *View) (isChanged bool) {
	for _, m := range v.Members {
		if n.Bind(m.Name, m.ID) {
			isChanged = true
		}
	}
	return isChanged
}

// trustNotes names the members that have a name in --trust, but are not the node that it is bound to.
func trustNotes(trusted *Named, members []*Member) (notes []string) {
	const text = "%s is not trusted: --trust means an earlier node of that name. To trust this one, use --trust %s"
	for _, m := range members {
		if !m.IsTrusted && trusted.IsTaken(m.Name, m.ID) {
			notes = append(notes, fmt.Sprintf(text, m.Name, m.ID))
		}
	}
	return notes
}
