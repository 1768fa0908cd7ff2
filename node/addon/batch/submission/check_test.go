package submission

import (
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/note"
)

// answerLike writes the answers for a file as a sample wants them, and returns them behind all that is said.
// Blanks stand for line ends. The team predicts y from x: the first label, with the probabilities 0.1, 0.2 and so on,
// or 52.5 if it has no labels.
func answerLike(t *testing.T, sampleText, fileText string, labels []string) string {
	t.Chdir(t.TempDir())
	lines := strings.NewReplacer(" ", "\n", "~", " ")
	must.WriteFile(t, "s.csv", lines.Replace(sampleText))
	s, err := ReadSample("s.csv")
	must.NoError(t, err)
	var out strings.Builder
	w := NewWriter(s, false, func(notes ...note.Note) {
		for _, n := range notes {
			if n.Style != note.Unlabelled {
				out.WriteString("Note: ")
			}
			fmt.Fprintln(&out, n)
		}
	})
	s.card = ml.Card{Target: "y", Columns: []ml.Column{{Name: "x"}}}
	s.ReadInput(strings.NewReader(lines.Replace(fileText)), tablefile.Layout{})
	answer := []string{"52.5"}
	if labels != nil {
		answer = append([]string{"0.1", "0.2", "0.7"}[:len(labels)], labels[0])
	}
	var rows [][]string
	for _, line := range strings.Fields(fileText)[1:] {
		rows = append(rows, append(strings.Split(line, ","), answer...))
	}
	if err := w.Plan(s.input.names, labels); err != nil {
		return err.Error()
	}
	must.NoError(t, w.Write(&out, rows, true))
	w.Check()
	return strings.ReplaceAll(out.String(), "\n", " ")
}

func TestPredictionsFollowAndAreCheckedAgainstSample(t *testing.T) {
	games, three, noYes := []string{"away", "home"}, []string{"0", "1", "2"}, []string{"no", "yes"}
	for name, c := range map[string]struct {
		sample, file string
		labels       []string
		want         string
	}{
		"labels name columns":   {"home,away,y A,B,home C,D,home", "home,away,x A,B,1 C,D,2", games, "A,B,away C,D,away"},
		"truth beside answers":  {"id,y,prediction 1,home,home 2,away,home", "id,x,y 1,1,home 2,2,away", games, "1,home,away 2,away,away"},
		"truth beside chances":  {"id,y,p_home,p_away 1,home,0,0 2,away,0,0", "id,x,y 1,1,home 2,2,away", games, "1,home,0.2,0.1 2,away,0.2,0.1"},
		"fillers for all":       {"id,y,home,away 1,home,0,0 2,home,0,0", "id,x,y,home,away 1,1,,0,0 2,2,,0,0", games, "1,away,0.2,0.1"},
		"prefix in small":       {"id,p_adelie,p_gentoo 1,0,0", "id,x 1,1", []string{"Adelie", "Gentoo"}, "1,0.1,0.2"},
		"classes from 1":        {"id,Class_1,Class_2,Class_3 1,0,0,0", "id,x 1,1", three, "Class_3 for 2. id,Class_1,Class_2,Class_3 1,0.1,0.2,0.7"},
		"classes from 0":        {"id,c1,c0 1,0,0", "id,x 1,1", []string{"1", "2"}, "1,0.2,0.1"},
		"classes as they are":   {"id,c2,c1,c0 1,0,0,0", "id,x 1,1", three, "id,c2,c1,c0 1,0.7,0.2,0.1"},
		"numbers for words":     {"id,c1,c2 1,0.5,0.5", "id,x 1,1", noYes, "The classes are no, yes"},
		"row numbers":           {"Id,y 1,no 2,no", "x 7 8", noYes, "Id,y 1,no 2,no"},
		"row numbers from 0":    {"y,ImageId 0,0 0,1", "x 7 8", three, "y,ImageId 0,0 0,1"},
		"id with another name":  {"Id,y 1,no 2,no", "nr,x 2,7 1,8", noYes, `seems to call "nr"`},
		"id that is missing":    {"Key,y a~x~1,no b~x~1,no", "x 7 8", noYes, `Its first cell is "a x 1"`},
		"two targets":           {"id,y,z 1,0.5,0.5 2,0.5,0.5", "id,x 1,1 2,2", noYes, `--label "z" --drop "y"`},
		"decimal commas":        {"id;y 1;0,5 2;0,5", "id,x 1,1 2,2", noYes, "1;0,2 2;0,2"},
		"other ids":             {"id,y a~x~1,no b~x~1,no", "id,x a,1 b,2", noYes, `Note: the predictions have none of the ids of s.csv. Its first is "a x 1", and yours is "a"`},
		"some other ids":        {"id,y 007,no 10,no", "id,x 7,1 10,2", noYes, `Note: the predictions lack 1 of the ids of s.csv, such as "007"`},
		"two columns as id":     {"shop,day,y 1,1,0.5 1,2,0.5", "shop,day,x 1,1,1 2,2,1", nil, `Note: the predictions lack 1 of the ids of s.csv, such as "1, 2"`},
		"fewer rows":            {"id,y 1,no 2,no 3,no", "id,x 1,1 2,2", noYes, "Note: s.csv has 3 rows, but your file has 2"},
		"another order":         {"id,y 1,no 2,no", "id,x 2,1 1,2", noYes, "Note: the predictions have the ids of s.csv, but in the order of your file"},
		"a short sample":        {"id,y 1,no", "id,x 1,1 2,2", noYes, "1,no 2,no"},
		"whole numbers":         {"id,y 1,50 2,70", "id,x 1,1 2,2", nil, "Note: s.csv has integers in y"},
		"zeros say nothing":     {"id,y 1,0 2,0", "id,x 1,1 2,2", nil, "1,52.5 2,52.5"},
		"words for numbers":     {"id,y 1,low 2,low", "id,x 1,1 2,2", nil, `Note: the predictions are numbers, but s.csv has "low"`},
		"a label that is none":  {"id,y 1,1 2,3", "id,x 1,1 2,2", three, `Note: s.csv has "3" in y, but the classes are only 0, 1, 2`},
		"numbers for two words": {"id,y 1,0 2,1", "id,x 1,1 2,2", noYes, "1,0 2,0"},
	} {
		got := answerLike(t, c.sample, c.file, c.labels)
		if !strings.Contains(got, c.want) || strings.Contains(got, "Note:") != strings.Contains(c.want, "Note:") {
			t.Errorf("%s: got %s\nwant %s", name, got, c.want)
		}
	}
}
