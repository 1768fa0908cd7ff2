package agent_test

import (
	"errors"
	"strings"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
)

func TestHereFlagIsInferredFromOldStateFolder(t *testing.T) {
	type files = map[string]string
	served := files{"serve.yaml": "model: tree", "found.json": `{"spare":{}}`}
	edited := files{"serve.yaml": "config: CONFIG", "c.yaml": "here: false", "found.json": `{"spare":{"here":"true"}}`}
	for _, c := range []struct {
		name    string
		files   files
		protect func(*state.Folder) error
		want    bool
	}{
		{"a notebook without privacy settings", nil, (*state.Folder).Upgrade, false},
		{"a notebook with privacy settings", nil, (*state.Folder).Protect, true},
		{"privacy settings from the environment", served, (*state.Folder).Protect, true},
		{"a hidden test is no privacy setting", served, (*state.Folder).ProtectTest, false},
		{"a config file edited since the last start", edited, (*state.Folder).Protect, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			folder, err := state.OpenFolder(t.TempDir(), "ana")
			if err != nil {
				t.Fatal(err)
			}
			defer folder.Close()
			err = c.protect(folder)
			for file, text := range c.files {
				text = strings.Replace(text, "CONFIG", folder.Path("c.yaml"), 1)
				err = errors.Join(err, folder.Write(file, []byte(text)))
			}
			if got := resume.WasLocalOnly(settings.ReadLast(folder.Path("")), folder, false); err != nil || got != c.want {
				t.Errorf("got %t, %v", got, err)
			}
		})
	}
}
