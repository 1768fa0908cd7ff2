package migrate

// addVerdictMetrics names the metric of the saved verdicts, which until 0.11.0 were shown with the accuracy or the MAE.
func addVerdictMetrics(f *folder) {
	var own object
	if f.readJSON("worth.json", &own) && addMetric(own) {
		f.writeJSON("worth.json", own)
	}
	var gains map[string]object
	if !f.readJSON("gains.json", &gains) {
		return
	}
	for _, gain := range gains {
		if addMetric(gain) {
			f.writeJSON("gains.json", gains)
		}
	}
}

// addMetric reports whether it has changed the verdict.
func addMetric(verdict object) bool {
	if !verdict.has("rows") || verdict.has("metric") {
		return false
	}
	var alone, together float64
	var isNumber bool
	verdict.get("alone", &alone)
	verdict.get("together", &together)
	verdict.get("number", &isNumber)
	verdict.set("metric", "accuracy")
	if isNumber {
		verdict.set("metric", "mae")
	}
	verdict.set("metric_alone", alone)
	verdict.set("metric_together", together)
	return true
}
