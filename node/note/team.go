package note

// Notes on the team. They have no figures, so anyone who can see the members may read them.
var (
	Muted = warning("muted", "{{if .swap}}{{list .members}} {{.swap}} It is muted{{else}}"+
		`{{with .members}}{{list .}} {{ifOne . "is" "are"}}{{else}}it is{{end}} muted for failing `+
		"{{if .packed}}validation before the team was packed{{else}}this node's validation{{end}}"+
		"{{end}}").public()
	Disputed = warning("disputed",
		"most of the team agrees against the table of {{.member}}"+tableFaults+"Labelled rows decide who is right").public()
	Contradicted = warning("contradicted",
		"the labelled rows contradict the table of {{.member}}"+tableFaults+"Validation now ignores that table").public()
	NotTrusted     = warning("not_trusted", "{{.member}} is not trusted, since an earlier node had that name").public()
	UnknownTrusted = warning("unknown_trusted",
		`no member is named {{printf "%.40q" .name}} yet, so nobody is trusted under that name`).public()
	UnfitWeights = warning("unfit_weights", "in the node's fixed weights, {{.problem}}").public()
	Copies       = hint("copies", "{{list .members}} are copies of one model, and share one vote")
)

// Notes on how the members reach each other.
var (
	SoleRelay = warning("sole_relay", "Some members reach each other only through {{.member}}. "+
		"A second tunnel keeps them together while {{.member}} is offline, but anyone on the Internet can then "+
		"{{if .members_only}}reach{{else}}query{{end}} the node that opens it")
	LostRelay = warning("lost_relay",
		`{{names .members}} {{ifOne .members "was" "were"}} reached through {{.member}}, who is offline`)
	HalfOffline = warning("half_offline",
		"No prediction is confident while half of the team is offline: {{names .members}}")
)

const tableFaults = ", which may have swapped classes, another unit or another population. "
