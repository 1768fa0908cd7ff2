package node

import "caucus/node/server"

// recognisedPersons returns the persons that the table has without the owner's saying so. command is as in the result.
func (c Config) recognisedPersons(command func(setting, value string) string) server.RecognisedPersons {
	t := c.Table
	if t == nil || t.StatesPersons {
		return server.RecognisedPersons{}
	}
	has := func(cell string) bool { return t.HasPerson(t.PersonID(cell)) }
	return server.RecognisedPersons{Column: t.PersonsFrom(), Has: has, Command: command}
}
