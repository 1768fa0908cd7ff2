// The tab "My node": data, team, model and switches.
