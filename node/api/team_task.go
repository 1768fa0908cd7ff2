package api

// A TeamTask is what teammates predict while this node is still trained on Iris.
type TeamTask struct {
	Target    string   `json:"target,omitempty" description:"name of their target column, if known"`
	Features  []string `json:"features,omitempty" description:"the features of one of their models; absent for images"`
	Images    bool     `json:"images,omitempty" description:"they classify images"`
	WholeTeam bool     `json:"whole_team,omitempty" description:"no teammate votes with this node"`
	URL       string   `json:"url,omitempty" description:"base URL of one of them that is online, and serves guests"`
	Problem   string   `json:"problem" description:"why this node does not vote with them, as sentences"`
	Bring     string   `json:"bring" description:"which data it needs, as a sentence"`
}
