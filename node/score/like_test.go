package score

import (
	"strings"
	"testing"

	"caucus/ml/picture"
)

func TestASampleGetsTheNamesOfAFolder(t *testing.T) {
	for text, want := range map[string]string{
		"id,cat,dog 7,0.5,0.5":       "7,0.9,0.1",
		"file,cat,dog 7.jpg,0.5,0.5": "7.jpg,0.9,0.1",
		"image_id,class_id 7,dog":    "7,cat",
		"kind,file dog,7.jpg":        "cat,7.jpg",
		"id,cat,dog 8,0.5,0.5":       `wants a column "id"`,
	} {
		names, row, _ := strings.Cut(text, " ")
		s := sample{names: strings.Split(names, ","), separator: ',', folder: []picture.File{{Path: "test/7.jpg"}}}
		s.Say, s.card.Target = func(string, ...any) {}, "label"
		for cell := range strings.SplitSeq(row, ",") {
			s.values = append(s.values, []string{cell})
		}
		var got strings.Builder
		if err := s.match([]string{"picture"}, []string{"cat", "dog"}); err != nil {
			got.WriteString(err.Error())
		} else {
			s.write(&got, [][]string{{"test/7.jpg", "0.9", "0.1", "cat"}}, false)
		}
		if !strings.Contains(got.String(), want) || strings.Contains(got.String(), "test/") {
			t.Errorf("%s: got %s, want %s", text, &got, want)
		}
	}
}
