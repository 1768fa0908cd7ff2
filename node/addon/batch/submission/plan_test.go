package submission

import (
	"strings"
	"testing"

	"caucus/ml/images"
	"caucus/ml/tablefile"
	"caucus/node/note"
)

func TestSampleIDsMatchImageFileNames(t *testing.T) {
	for text, want := range map[string]string{
		"id,cat,dog 7,0.5,0.5":       "7,0.9,0.1",
		"file,cat,dog 7.jpg,0.5,0.5": "7.jpg,0.9,0.1",
		"image_id,class_id 7,dog":    "7,cat",
		"kind,file dog,7.jpg":        "cat,7.jpg",
		"id,cat,dog 8,0.5,0.5":       `needs a column "id"`,
	} {
		names, row, _ := strings.Cut(text, " ")
		s := Sample{excerpt: excerpt{names: strings.Split(names, ","), separator: ','}, folder: []images.File{{Path: "test/7.jpg"}}}
		s.card.Target = "label"
		w := NewWriter(&s, false, func(...note.Note) {})
		for cell := range strings.SplitSeq(row, ",") {
			s.values = append(s.values, []string{cell})
		}
		var got strings.Builder
		if err := w.Plan([]string{"picture"}, []string{"cat", "dog"}); err != nil {
			got.WriteString(err.Error())
		} else {
			w.Write(&got, [][]string{{"test/7.jpg", "0.9", "0.1", "cat"}}, false)
		}
		if !strings.Contains(got.String(), want) || strings.Contains(got.String(), "test/") {
			t.Errorf("%s: got %s, want %s", text, &got, want)
		}
	}
}

func TestPredictionsNeverOverwriteSampleIDColumn(t *testing.T) {
	for _, c := range []struct{ sample, file, want string }{
		{"Income,Key 0,a 0,b", "Key,age,Income a,30,0", "52.5,a"},
		{"Key,Income a,0 b,0", "Key,age,Income a,30,0", "a,52.5"},
		{"Id,Income 1,0 2,0", "age,Income 30,0", "1,52.5"},
		{"Id,Income 1,70.1 2,80.2", "age,Income 30,0", "1,52.5"},
		{"row,Income 1,70 2,80 3,60 4,75 5,90", "age,Income 30,0", "1,52.5"},
		{"Income,Key 70.1,a 80.2,b", "Key,age,Income a,30,0", "52.5,a"},
		{"Income,Key 70,a 80,b", "Key,age a,30", "52.5,a"},
		{"Id,fold,Pred 1,3,70.1 2,3,80.2", "Id,fold,Pred 1,3,0", "1,3,52.5"},
		{"Id,fold,class_id 1,3,7 2,3,8", "Id,fold 1,3", "1,3,52.5"},
		{"Store,Week,Sales 1,1,70 1,2,80", "Store,Week,Sales 1,1,0", "1,1,52.5"},
		{"Time,Sales 0.5,70 1.5,80", "Time,Sales 0.5,0", "0.5,52.5"},
		{"AMOUNT_PAID,House 0,a 0,b", "House a", "52.5,a"},
		{"Income,Town 70,a 80,a", "Town a", "52.5,a"},
		{"Income,House 0,a 0,b", "Income 0", `needs a column "House"`},
		{"Town,House,Income x,a,70 x,b,80", "Town,Income x,0", `needs a column "House"`},
		{"Store,Sales 1,70.1 1,80.2", "Store,Sales 1,0", "1,52.5"},
		{"Store,Sales 1,70.1 1,80.2", "Store,age 1,30", "1,52.5"},
		{"Store,Day,Sales 1,5,0 1,6,0", "Store,Day,Sales 1,5,0", "1,5,52.5"},
		{"parcel,AMOUNT_PAID 17,70 31,80", "parcel,age 17,30", "17,52.5"},
		{"parcel,AMOUNT_PAID 17,70 31,80", "parcel,AMOUNT_PAID 17,", "17,52.5"},
		{"parcel,price 17,$70 31,$80", "parcel,age 17,30", "17,52.5"},
		{"parcel,price 17,0 31,1 40,2 52,3 77,4", "parcel,age 17,30", "17,52.5"},
		{"Id,Pred,fold 1,0,3 2,0,4", "Id,Pred,fold 1,,3", "1,52.5,3"},
		{"parcel,AMOUNT_PAID 17,70 31,80", "parcel,AMOUNT_PAID 17,0", "17,52.5"},
		{"Id,comment,Pred 1,,0 2,,0", "Id,comment,Pred 1,,0", "1,,52.5"},
		{"price,Id 70,1 80,2", "price,age 0,30", "52.5,1"},
		{"Id,Pred 1,? 2,?", "age,Pred 30,?", "1,52.5"},
	} {
		lines, file := strings.Fields(c.sample), strings.Fields(c.file)
		s := Sample{excerpt: *newExcerpt(strings.Split(lines[0], ","), ',')}
		s.card.Target = "answer"
		w := NewWriter(&s, false, func(...note.Note) {})
		for _, line := range lines[1:] {
			s.add(strings.Split(line, ","))
		}
		s.ReadInput(strings.NewReader(strings.Join(file, "\n")), tablefile.Layout{})
		var got strings.Builder
		if err := w.Plan(strings.Split(file[0], ","), nil); err != nil {
			got.WriteString(err.Error())
		} else {
			w.Write(&got, [][]string{strings.Split(file[1]+",52.5", ",")}, false)
		}
		if !strings.Contains(got.String(), c.want) {
			t.Errorf("%+v: got %s", c, &got)
		}
	}
}

func TestSampleValuesSelectProbabilityOrClassOutput(t *testing.T) {
	for text, want := range map[string]string{
		"id,y|7, 0.5":     "7,0.1",
		"id,y|7,5E-01":    "7,0.1",
		"id,y|7,0E+00":    "7,0\n",
		"id,F1,AUC|7,0,0": "If it is also for sold: make one sample per",
	} {
		names, row, _ := strings.Cut(text, "|")
		s := Sample{excerpt: *newExcerpt(strings.Split(names, ","), ',')}
		s.card.Target = "sold"
		w := NewWriter(&s, false, func(...note.Note) {})
		s.add(strings.Split(row, ","))
		var got strings.Builder
		if err := w.Plan([]string{"id"}, []string{"0", "1"}); err != nil {
			got.WriteString(err.Error())
		} else {
			w.Write(&got, [][]string{{"7", "0.9", "0.1", "0"}}, false)
		}
		if !strings.Contains(got.String(), want) {
			t.Errorf("%s: got %s, want %s", text, &got, want)
		}
	}
}
