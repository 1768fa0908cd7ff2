package tablefile_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

// read returns the names and the rows of a file, one a line, with | between the cells.
func read(r io.Reader, o tablefile.Layout) (lines []string, notes string, err error) {
	t, err := tablefile.Open(r, o)
	if err != nil {
		return nil, "", err
	}
	lines = append(lines, strings.Join(t.Names(), "|"))
	for {
		cells, err := t.Next()
		if err == io.EOF {
			return lines, strings.Join(t.Notes(), "\n"), nil
		}
		if err != nil {
			return nil, "", err
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
}

func TestRealWorldFileLayoutsAreRead(t *testing.T) {
	for _, test := range []struct {
		file, names, first, last string
		rows                     int
		note                     string
	}{
		{"title-line.csv", "age|score|region|renewed", "20|1.1|north|no", "26|5.07|east|yes", 24, "Renewals 2025"},
		{"comment-lines.csv", "age|score|region|renewed", "20|1.1|north|no", "26|5.07|east|yes", 24, `2 lines, from "# made by the shop`},
		{"excel-separator-line.csv", "age|score|region|renewed", "20|1,1|north|no", "26|5,07|east|yes", 24, ""},
		{"code-fence.csv", "town|score|renewed", "Gdynia|6.7|yes", "Gdynia|6.2|yes", 24, ""},
		{"each-line-in-quotes.csv", "age|score|region|renewed", "20|1.1|north|no", "26|5.07|east|yes", 24, ""},
		{"spaces-between-cells.data", "column1|column2|column3|column4", "20|1.10|north|no", "26|5.07|east|yes", 24, "no header row"},
		{"r-row-names.csv", "column1|town|score|renewed", "1|Gdynia|6.7|yes", "24|Gdynia|6.2|yes", 24, "as R writes it"},
		{"weka.arff", "age|home town|renewed", "20|New York|no", "27|?|yes", 3, ""},
		{"units-row.csv", "visits|score|renewed", "0|1.0|no", "12|4.63|yes", 40, "Skipped (below the header)"},
		{"no-names-repeated-word.csv", "column1|column2|column3|column4|column5|column6", "red|y|y|n|y|n", "blue|y|n|y|n|y", 12, "no header row"},
		{"no-names-gap-in-first-row.csv", "column1|column2|column3|column4|column5", "5.1|3.5|?|0.2|small", "6.3|3.3|4.4|1.2|large", 10, "no header row"},
	} {
		file, err := os.Open("testdata/" + test.file)
		must.NoError(t, err)
		lines, notes, err := read(file, tablefile.Layout{})
		file.Close()
		if err != nil || len(lines) != 1+test.rows || lines[0] != test.names || lines[1] != test.first || lines[test.rows] != test.last {
			t.Errorf("%s: %v, %q", test.file, err, lines)
		}
		if !strings.Contains(notes, test.note) || test.note == "" && notes != "" {
			t.Errorf("%s: the notes are %q", test.file, notes)
		}
	}
}

func TestHeadersAndNonDataLinesAreDetected(t *testing.T) {
	for _, test := range []struct{ name, file, want string }{
		{"clean", "a,b,b\n1,\"x, y\",2\n3,,\n", "a|b|b_3 1|x, y|2 3||"},
		{"all words", "name,town\nAna,Rome\nBen,Oslo\n", "name|town Ana|Rome Ben|Oslo"},
		{"one column", "text\nwin\n\"\"\nhello\n", "text win  hello"}, // the line in quotes is an empty text
		{"years as names", "country,2019,2020\nPeru,1.5,2.5\nChad,3,4\nMali,1,1\n", "country|2019|2020 Peru|1.5|2.5 Chad|3|4 Mali|1|1"},
		{"names that are counted", "0,1,2\n5,6,x\n7,8,y\n", "0|1|2 5|6|x 7|8|y"},
		{"counted names and a word", "0,1,3+\n5,6,7\n7,8,9\n", "0|1|3+ 5|6|7 7|8|9"},
		{"wavelengths as names", "90,80,70,60,50,40,30,20,kind\n1,5,1,5,1,5,1,5,x\n", "90|80|70|60|50|40|30|20|kind 1|5|1|5|1|5|1|5|x"},
		{"no names, and ascending numbers", "3,4,5,x\n6,2,1,y\n", "column1|column2|column3|column4 3|4|5|x 6|2|1|y"},
		{"one year as name", "country,2019\nPeru,1.5\nChad,3\n", "country|2019 Peru|1.5 Chad|3"},
		{"no names, and class 1", "15.26,0.871,1\n14.88,0.9,2\n", "column1|column2|column3 15.26|0.871|1 14.88|0.9|2"},
		{"no names, and 0 before 1", "0,5;0;1\n0,7;1;2\n", "column1|column2|column3 0,5|0|1 0,7|1|2"},
		{"no names, and a year", "7.5,1995\n8.1,1972\n", "column1|column2 7.5|1995 8.1|1972"},
		{"no names, and a date", "2024-03-01,0,1\n2024-03-02,1,1\n", "column1|column2|column3 2024-03-01|0|1 2024-03-02|1|1"},
		{"no names, and -1", "-1,0,1\n1,1,-1\n", "column1|column2|column3 -1|0|1 1|1|-1"},
		{"no names, and the first row twice", "1,1,1,blue\n1,1,1,blue\n5,6,7,red\n6,7,8,red\n", "column1|column2|column3|column4 1|1|1|blue 1|1|1|blue 5|6|7|red 6|7|8|red"},
		{"a number sign as name", "#,name,hp\n1,Bulbasaur,45\n2,Ivysaur,60\n", "#|name|hp 1|Bulbasaur|45 2|Ivysaur|60"},
		{"groups above the names", "Sepal,,Petal,,\nlength,width,length,width,kind\n1,2,3,4,x\n5,6,7,8,y\n", "Sepal length|Sepal width|Petal length|Petal width|Petal kind 1|2|3|4|x 5|6|7|8|y"},
		{"names again", "a,b\n1,x\na,b\n2,y\n", "a|b 1|x 2|y"},
		{"rows without values", "a,b\n1,x\n,\n\n  \n2,y\n,\n,\n", "a|b 1|x 2|y"},
		{"many empty rows above", strings.Repeat(",\n", 2000) + "a,b\n1,x\n", "a|b 1|x"},
		{"empty columns", "a,b,,\n1,x,,\n2,y,,\n", "a|b 1|x 2|y"},
		{"notes below", "a,b,c\n1,2,x\n3,4,y\n\nSource: a shop\nprinted on,3 March\n", "a|b|c 1|2|x 3|4|y"},
		{"total", "town,a,b\nRome,2,x\nOslo,4,y\nTotal,6,\n", "town|a|b Rome|2|x Oslo|4|y"},
		{"total in the middle", "town,a,b\nRome,2,x\nTotal,6,\nOslo,4,y\n", "town|a|b Rome|2|x Total|6| Oslo|4|y"},
		{"texts in quotes", "text\n\"win, now\"\n\"hello, you\"\n", "text win, now hello, you"},
		{"blanks and tabs", "10.0   8  0\t\"ford pinto\"\n11.0   8  1\t\"ford pinto\"\n12.0   8  2\t\"ford pinto\"\n13.0   8  3\t\"ford pinto\"\n14.0   8  4\t\"ford pinto\"\n15.0   8  5\t\"ford pinto\"\n", "column1|column2|column3|column4 10.0|8|0|ford pinto 11.0|8|1|ford pinto 12.0|8|2|ford pinto 13.0|8|3|ford pinto 14.0|8|4|ford pinto 15.0|8|5|ford pinto"},
		{"as R writes it", "\"town\" \"sold\"\n\"1\" \"New York\" 5\n" + "\"2\" \"Rome\" 7\n\"3\" \"Rome\" 7\n\"4\" \"Rome\" 7\n\"5\" \"Rome\" 7\n", "column1|town|sold 1|New York|5 2|Rome|7 3|Rome|7 4|Rome|7 5|Rome|7"},
		{"a survey", "Q1,Q2,Q3\nHow old?,Where?,How often?\n{id: 1},{id: 2},{id: 3}\n" + strings.Repeat("20,Rome,3\n", 20), "Q1|Q2|Q3" + strings.Repeat(" 20|Rome|3", 20)},
		{"line breaks in names", "\"a\nb\",c\n1,2\n", "a b|c 1|2"},
		{"blanks after commas", "\"a\", \"b\"\n1, \"x, y\"\n", "a|b 1|x, y"},
		{"quotes inside", "a;b\n1;17\"\n2;5'7\"\n3;\"a 17\" screen\"\n4;\"Best\" app\n", `a|b 1|17" 2|5'7" 3|a 17" screen 4|"Best" app`},
		{"quotes of R", "a,b,c\n" + `1,"17\"","say \"hi\", ok"` + "\n" + `2,"C:\","{\""x\""}"`, `a|b|c 1|17"|say "hi", ok 2|C:\|{\"x\"}`},
		{"short rows", "a,b,c\n1,x,old\n2,y\n3,y\n", "a|b|c 1|x|old 2|y| 3|y|"},
		{"dates as names", "shop,2024-01,2024-02\nx,5,6\ny,7,8\n", "shop|2024-01|2024-02 x|5|6 y|7|8"},
		{"a second line of names", "id,How?,,Sign?\n,Bus,Bike,Response\n7,Bus,,Yes\n8,,Bike,No\n", "id|How?|Bike|Sign? 7|Bus||Yes 8||Bike|No"},
		{"a sum beside", "a,b,,Total\n1,x,,yes,4\n" + strings.Repeat("2,y\n", 4), "a|b 1|x 2|y 2|y 2|y 2|y"},
		{"a rare column beside", "a,b,,c\n" + strings.Repeat("2,y,,\n", 4) + "1,x,,ill\n", "a|b|column3|c" + strings.Repeat(" 2|y||", 4) + " 1|x||ill"},
		{"Weka", strings.Repeat("% it's long\n", 1000) + "@relation r\n@attribute a{x}\n@attribute 'b c' string\n@data\n%\nx, 'it\\'s \"so\", yes'\n% end\n", `a|b c x|it's "so", yes`},
		{"accents in two parts", "a,b\n1,Cafe\u0301\n", "a|b 1|Café"},
	} {
		lines, _, err := read(strings.NewReader(test.file), tablefile.Layout{})
		if got := strings.Join(lines, " "); err != nil || got != test.want {
			t.Errorf("%s: got %q, %v, want %q", test.name, got, err, test.want)
		}
	}
}

func TestKnownNamesFindHeaderAndEmptyRowsAreKept(t *testing.T) {
	layout := tablefile.Layout{Names: []string{"920", "900"}, KeepEmptyRows: true}
	for file, want := range map[string]string{
		"900,920\n1,2\n,\n,\n\n3,4\n,\n": "900|920 1|2 | | 3|4",
		"a,b\n,\n1,2\n3,4\n5,6\n":        "a|b | 1|2 3|4 5|6",
		"900,7\n1,2\n":                   "column1|column2 900|7 1|2",
	} {
		if lines, _, err := read(strings.NewReader(file), layout); err != nil || strings.Join(lines, " ") != want {
			t.Errorf("%q: got %q, %v", file, lines, err)
		}
	}
}

func TestFirstTextRowWithClass1IsNotAHeader(t *testing.T) {
	var file strings.Builder
	for i := range 30 {
		fmt.Fprintf(&file, "review no. %d,%d\n", i, 1-i%2)
	}
	if lines, _, err := read(strings.NewReader(file.String()), tablefile.Layout{}); err != nil || len(lines) != 1+30 {
		t.Errorf("got %q, %v", lines, err)
	}
}

// A file is answered in parts, and the later ones have other first rows.
func TestCleanLayoutSkipsNoRows(t *testing.T) {
	lines, _, err := read(strings.NewReader("a,b,c\n,,\nSource,,\na,b,c\n"), tablefile.Layout{Clean: true})
	if want := "a|b|c || Source|| a|b|c"; err != nil || strings.Join(lines, " ") != want {
		t.Errorf("got %q, %v", lines, err)
	}
}

func TestManyEmptyRowsAboveTheTable(t *testing.T) {
	file := strings.Repeat(",,,,\n", 60_000) + "a,b,c,d,label\n1,2,3,4,x\n"
	lines, _, err := read(strings.NewReader(file), tablefile.Layout{})
	if want := "a|b|c|d|label 1|2|3|4|x"; err != nil || strings.Join(lines, " ") != want {
		t.Errorf("got %q, %v", lines, err)
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	r, err := tablefile.Open(strings.NewReader("title\n\na,b,label\n1\n3,4,y\n5,\"6,\"x\"\n7,8,y\n"), tablefile.Layout{})
	must.NoError(t, err)
	var got []string
	for {
		cells, err := r.Next()
		if err == io.EOF {
			break
		}
		if err != nil && !errors.As(err, new(tablefile.RowError)) {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(cells, err))
	}
	all := strings.Join(got, "\n")
	for _, want := range []string{"line 4 has 1 cell", "[3 4 y]", "line 6: a quote", "[7 8 y]"} {
		if !strings.Contains(all, want) {
			t.Errorf("%q is not in %s", want, all)
		}
	}
}

func TestOverlongLinesAndBrokenZipAreRejected(t *testing.T) {
	for name, file := range map[string]string{
		"a quote that is never closed": "a,b\n1,\"x\n" + strings.Repeat("1,2\n", 1_100_000),
		"a line of commas":             "a,b\n1," + strings.Repeat(",", 4_300_000),
		"empty lines":                  strings.Repeat("\n", 4_300_000),
	} {
		if _, _, err := read(strings.NewReader(file), tablefile.Layout{}); err == nil || !strings.Contains(err.Error(), "longer than 4 MB") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := tablefile.Open(bytes.NewReader([]byte("PK\x03\x04")), tablefile.Layout{}); err == nil || !strings.Contains(err.Error(), "unpack it") {
		t.Errorf("a zip file: %v", err)
	}
}

func TestCleanSingleColumnIsNotSplitAtPunctuation(t *testing.T) {
	lines, _, err := read(strings.NewReader("picture\na;b.jpg\nc|d.jpg\ne;f.jpg\n"), tablefile.Layout{Clean: true})
	if err != nil || len(lines) != 4 || lines[1] != "a;b.jpg" {
		t.Errorf("got %q, %v", lines, err)
	}
}
