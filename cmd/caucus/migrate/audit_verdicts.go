package migrate

// addAuditVerdicts gives each muted member a verdict, which 0.9.0 did not save. Without one, the next validation would
// unmute it without evidence.
func addAuditVerdicts(f *folder) {
	const file = "worth.json"
	var results, learned object
	var muted []string
	if !f.readJSON(file, &results) || !results.get("trust", &learned) {
		return
	}
	if !learned.get("muted", &muted) || learned.has("verdicts") {
		return
	}
	verdicts := map[string]object{}
	for _, id := range muted {
		verdicts[id] = object{}
	}
	learned.set("verdicts", verdicts)
	results.set("trust", learned)
	f.writeJSON(file, results)
}
