package team

import "caucus/node/api"

// role returns api.Teacher or api.Student if the team is a class, which means that a member hands out a table to others.
// Otherwise it returns "". Saved cards count too, so a class stays one while its teacher's node restarts.
func (f Facts) role() (role string) {
	for id, p := range f.Cards {
		switch {
		case p.HandsOut == "" || len(f.Cards) == 1:
		case id == f.Self.ID:
			return api.Teacher
		default:
			role = api.Student
		}
	}
	return role
}
