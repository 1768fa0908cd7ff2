package ml_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	_ "caucus/ml/tablefile/xlsxfile"
	"caucus/ml/train"
)

// passengers returns a table as people download them: with an id, names, tickets and gaps.
func passengers(rows int) string {
	var b strings.Builder
	b.WriteString("PassengerId,Survived,Pclass,Name,Sex,Age,Ticket\n")
	for i := range rows {
		sex, title, survived := "male", "Mr.", i%10/9
		if i%3 == 0 {
			sex, title, survived = "female", "Mrs.", min(1, i%10)
		}
		age := fmt.Sprint(20 + i*7%50)
		if i%5 == 0 {
			age = ""
		}
		fmt.Fprintf(&b, "%d,%d,%d,\"Smith%d, %s John\",%s,%s,A/%d\n", i+1, survived, 1+i%3, i, title, sex, age, i*13)
	}
	return b.String()
}

func read(t *testing.T, file string, o dataset.Options) *dataset.Dataset {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(file), o)
	must.NoError(t, err)
	return table
}

func names(columns []ml.Column) string { return strings.Join(ml.Names(columns), " ") }

func TestReadSkipsIDAndDroppedColumns(t *testing.T) {
	table := read(t, passengers(100), dataset.Options{Label: "survived", Drop: []string{"pclass"}})
	if got := names(table.Columns); got != "Sex Age" || table.Target != "Survived" || table.Len() != 100 {
		t.Errorf("%d rows with %s predict %s", table.Len(), got, table.Target)
	}
	if sex := table.Columns[0]; !sex.Text || !slices.Equal(sex.Values, []string{"male", "female"}) {
		t.Errorf("Sex is %+v", sex)
	}
	if got := fmt.Sprint(table.Row(5)); got != "[male ]" {
		t.Errorf("row 5 is %s", got)
	}
	if notes := strings.Join(table.Notes, "\n"); !strings.Contains(notes, "PassengerId") || !strings.Contains(notes, "Ticket") {
		t.Errorf("the notes don't say what was left out: %s", notes)
	}
}

func TestReadParsesCellTypes(t *testing.T) {
	for _, test := range []struct{ name, cells, want string }{
		{"numbers", "1|-2.5|1e3", "1 -2.5 1000"},
		{"gaps", "1|NA|n/a|?|null|NaN||2", "1       2"},
		{"signs", "12%|$12.50|\"1,234.5\"|€ 7", "12 12.5 1234.5 7"},
		{"booleans", "True|False|True|False", "True False True False"},
		{"type after many rows", strings.Repeat("1|", 50) + "abc|abc", strings.Repeat("1 ", 50) + "abc abc"},
		{"dates", "1970-01-02|1970-02-01|NA", "1 31 "},
		{"dates with the day first", "2/1/1970|31/1/1970", "1 30"},
		{"accents", "Café|Bar|Bar|Cafe\u0301", "Café Bar Bar Café"},
	} {
		t.Run(test.name, func(t *testing.T) {
			file := "cell,label\n"
			for _, label := range []string{"a", "b"} {
				file += strings.ReplaceAll(test.cells, "|", ","+label+"\n") + "," + label + "\n"
			}
			table := read(t, file, dataset.Options{})
			var got []string
			for i := range table.Len() / 2 {
				got = append(got, table.Row(i)[0].String())
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %q, want %q", strings.Join(got, " "), test.want)
			}
		})
	}
}

func TestReadHandlesEncodingsSeparatorsAndLineEnds(t *testing.T) {
	plain := "size,color,label\n" + strings.Repeat("1.5,red,a\n2.5,blue,b\n3.5,red,b\n", 3)
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	must.NoError(t, err)
	for name, file := range map[string]string{
		"plain":              plain,
		"byte order mark":    "\ufeff" + plain,
		"UTF-16":             utf16,
		"compressed":         compress(plain),
		"tabs":               strings.ReplaceAll(plain, ",", "\t") + "\n\n",
		"semicolons":         strings.ReplaceAll(plain, ",", ";"),
		"European":           strings.ReplaceAll(strings.ReplaceAll(plain, ",", ";"), ".", ","),
		"Windows line ends":  strings.ReplaceAll(plain, "\n", "\r\n"),
		"old Mac line ends":  strings.ReplaceAll(plain, "\n", "\r"),
		"Mac, with a mark":   "\ufeff" + strings.ReplaceAll(plain, "\n", "\r"),
		"Mac, in UTF-16":     strings.ReplaceAll(utf16, "\n", "\r"),
		"comma in line 1":    strings.Replace(plain, "\n", ",\n", 1),
		"empty last columns": strings.ReplaceAll(plain, "\n", ",,\n"),
	} {
		table := read(t, file, dataset.Options{})
		if got := fmt.Sprintln(names(table.Columns), table.Row(1), table.Labels, table.Y[:3]); got != "size color [2.5 blue] [a b] [0 1 1]\n" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestTargetColumnIsGuessed(t *testing.T) {
	spam, tabs := "", ""
	for i := range 20 {
		tabs += fmt.Sprintf("ham\t\"see you at %d, how are you\nspam\twin %d pounds now, call us\n", i, i)
		spam += fmt.Sprintf("ham,\"see you at %d, mum\"\nspam,win %d pounds now\n", i, i)
	}
	for name, test := range map[string]struct{ file, target, columns string }{
		"by name":  {"class,b,c\n" + strings.Repeat("x,1,1\ny,2,1\nx,3,2\n", 3), "class", "b c"},
		"last":     {"a,b,c\n" + strings.Repeat("x,1,1\ny,2,1\nx,3,2\n", 3), "c", "a b"},
		"texts":    {"v1,v2\n" + spam, "v1", "v2"},
		"tabs":     {tabs, "column1", "column2"},
		"no names": {strings.Repeat("5.1,0.2,x\n4.9,0.4,x\n7.1,2.2,y\n", 3), "column3", "column1 column2"},
	} {
		table := read(t, test.file, dataset.Options{})
		if table.Target != test.target || names(table.Columns) != test.columns {
			t.Errorf("%s: %s predict %s", name, names(table.Columns), table.Target)
		}
		if !strings.Contains(strings.Join(table.Notes, "\n"), test.target) {
			t.Errorf("%s: no note says what is predicted: %q", name, table.Notes)
		}
	}
}

func TestRareClassIsKeptAndUnlabelledRowIsSkipped(t *testing.T) {
	table := read(t, "x,label\n1,a\n2,a\n3,b\n4,b\n5,c\n6,\n", dataset.Options{})
	if table.Len() != 5 || !slices.Equal(table.Labels, []string{"a", "b", "c"}) {
		t.Errorf("%d rows, labels %v, notes %q", table.Len(), table.Labels, table.Notes)
	}
}

func TestSingleClassTableTrainsWithANote(t *testing.T) {
	table := read(t, "place,size,color,flower\nhill,1,red,rose\nhill,2,blue,rose\nhill,4,red,rose\n", dataset.Options{})
	if c := table.Constant; len(c) != 1 || c[0].Name != "place" || c[0].Values[0] != "hill" {
		t.Errorf("the columns that are the same in every row are %+v", c)
	}
	if !strings.Contains(fmt.Sprint(table.Notes), "All your rows have the class rose. You need teammates with other classes.") {
		t.Errorf("the notes are %q", table.Notes)
	}
	for _, kind := range train.Kinds() {
		m := fitted(t, table, kind)
		loaded := reloaded(t, m)
		if a := ask(t, loaded, ml.Row{ml.Number(3), ml.Text("red")})[0]; a.Abstain != "" || a.Label != 0 || a.Probabilities[0] != 1 {
			t.Errorf("%s: %+v", kind, a)
		}
	}
}

func compress(s string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(s))
	_ = z.Close()
	return b.String()
}

func TestBrokenFiles(t *testing.T) {
	good := "a,b,label\n" + strings.Repeat("1,2,x\n3,4,y\n", 50)
	for _, test := range []struct{ name, file, want string }{
		{"empty", "", "empty"},
		{"blank lines", "\n\n\n", "no rows"},
		{"no rows", "a,b,label\n", "no rows"},
		{"one column", "a\n1\n2\n", "only one column"},
		{"spaces between cells", "a b label\n1 2 x\n", "commas"},
		{"binary", "\x00\x01\x02\x03", "not a text file"},
		{"spreadsheet", "PK\x03\x04", "save the spreadsheet as CSV"},
		{"web page", "\n<!DOCTYPE html><html>", "web page"},
		{"JSON", `{"a": 1}`, "JSON"},
		{"damaged compression", "\x1f\x8b\x08 this is not gzip", "damaged"},
		{"half a download", compress(good)[:40], "damaged"},
		{"unclosed quote", "a,b,label\n1,2,\"x\n3,4,y\n", "line 2"},
		{"a quote that ends in another row", "a,b,label\n1,2,\"x\n3,4,\"y\"\n", "line 2: a quote"},
		{"missing cell", good + "1,x\n", "line 102 has 2 cells"},
		{"short rows that would fill the memory", strings.Repeat("a,", 5000) + "a\n" + strings.Repeat("1,2\n", 1000), "only a few of the 5001 cells"},
		{"LIBSVM", "1 3:1 4:0.5\n0 1:1 2:1 7:1\n", "LIBSVM"},
		{"printed", "  a  b  c  label\n" + strings.Repeat("0  1  2  3  x\n", 9) + "\n[60 rows x 4 columns]\n", "to_csv"},
		{"sparse Weka", "@relation r\n@attribute a numeric\n@data\n{0 1}\n", "sparse rows"},
		{"notes tell the cause", "a,label\n1,x\n1,y\n", "feature is left\nNote: The target is label. For another target: --label NAME\nNote: Not used as features: a (constant)."},
		{"one cell too many", "a,b,label\n1,2,x\n3,4,5,y\n", "line 3 has 4 cells"},
		{"two problems", "a,b,label\n1\n3,4,5,y\n", "line 3 has 4 cells"},
		{"many problems", "a,b,label\n" + strings.Repeat("1\n", 1000), "first 10 problems"},
		{"empty label", "a,b,label\n1,2,\n3,4,\n", "label cannot be the target: it is empty"},
		{"empty cells", "a,b,label\n" + strings.Repeat(",,x\n,,y\n", 5), "no usable feature is left"},
		{"only empty cells", "a,b,c\n,,\n,,\n", "no rows"},
		{"too many columns", strings.Repeat("a,", 20_000) + "a\n" + strings.Repeat("1,", 20_000) + "1\n", "20001 columns"},
		{"ten million cells", "a,b,label\n" + strings.Repeat("1,", 10_000_000), "line 2 is longer than 4 MB"},
		{"unclosed quote in a large file", "a,b,label\n1,2,\"x\n" + strings.Repeat("1,2,x\n", 1_000_000), "line 2 is longer"},
		{"decompression bomb", strings.Repeat(compress(strings.Repeat("0", 1_000_000)), 50), "line 1 is longer"},
		{"bomb of empty lines", strings.Repeat(compress(strings.Repeat("\n", 1_000_000)), 50), "longer than 4 MB"},
		{"one long line", strings.Repeat("0", 5_000_000), "line 1 is longer"},
		{"only empty lines", strings.Repeat("\n", 5_000_000), "longer than 4 MB"},
		{"half a character", "\xff\xfe\x00", "only one column"},
	} {
		_, err := dataset.Read(strings.NewReader(test.file), dataset.Options{})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want an error with %q", test.name, err, test.want)
		}
	}
	for option, o := range map[string]dataset.Options{"--label": {Label: "lable"}, "--drop": {Drop: []string{"lable"}}} {
		if _, err := dataset.Read(strings.NewReader("label_,b,c\n1,1,1\n"), o); err == nil || !strings.Contains(err.Error(), `did you mean "label_"?`) {
			t.Errorf("%s: got %v", option, err)
		}
	}
}
