package split_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/ml/dataset"
)

func withTextID(l loan) string { return "C" + usual(l) }

func respeltAndMerged(l loan) string { return "K-" + strings.Replace(usual(l), "nurse", "cook", 1) }

func TestUnrecognisedRowsNeedConsentWhileHiddenOnesAreUnaccountedFor(t *testing.T) {
	const renamed = "key,years,sum,work,Status"
	rows := loans(0, 200)
	first := text(header, rows, withTextID)
	someRespelt := func(l loan) string {
		if l.id%10 >= 3 {
			return withTextID(l)
		}
		l.age++
		return "K-" + usual(l)
	}
	sameJob := func(l loan) string {
		l.job = "cook"
		return withTextID(l)
	}
	shifted := func(l loan) string {
		if l.id >= 160 {
			l.id = 160 + (l.id+1)%40
		}
		l.age *= 12
		return sameJob(l)
	}
	for name, files := range map[string][]string{
		"respelt ids and merged categories": {first, text(header, rows, respeltAndMerged)},
		"some ids and their cells":          {first, text(header, rows, someRespelt)},
		"shifted ids and a rescaled column": {text(header, rows, sameJob), text(header, rows, shifted)},
		"all columns renamed":               {first, text(renamed, rows[1:], withTextID)},
		"and renamed back": {
			first, text(renamed, loans(0, 300), withTextID), text(header, loans(1, 299), withTextID),
		},
	} {
		t.Run(name, func(t *testing.T) {
			k := &keeper{t: t}
			for _, file := range files[:len(files)-1] {
				k.handOut(file, byStatus)
			}
			if q := k.question(files[len(files)-1]); !strings.Contains(q.Text, "does not recognise") {
				t.Errorf("the question is %q", q.Text)
			}
		})
	}
}

func TestRecodedColumnsWithStableIDsNeedNoConsent(t *testing.T) {
	k := &keeper{t: t}
	rows := loans(0, 500)
	k.handOut(text(header, rows, withTextID), byStatus)
	for i := range rows {
		rows[i].age++
		rows[i].amount += 1e4
	}
	if q := k.question(text(header, rows[20:], withTextID)); q.Text != "" {
		t.Error(q.Text)
	}
}

func TestAnEqualRowDoesNotAccountForAHiddenOne(t *testing.T) {
	k, hidden, out := handOutWithoutID(t)
	twin := hidden[0]
	twin.amount++
	out = append(out, twin)
	k.handOut(text(headerWithoutID, slices.Concat(hidden, out), withoutID), byStatus)
	hidden[0].age = 99
	withoutAmount := func(l loan) string { return fmt.Sprint(l.age, ",", l.job, ",", l.status) }
	if q := k.question(text("age,job,Status", slices.Concat(hidden, out), withoutAmount)); q.Text == "" {
		t.Error("there is no question")
	}
}

func TestConfirmationCodesKeepTheirScope(t *testing.T) {
	rows := loans(0, 200)
	edited := text(header, rows, respeltAndMerged)
	for name, c := range map[string]struct {
		dropped    []string
		file, code string
		isAccepted bool
	}{
		"a new competition": {nil, text(header, loans(900, 100), withTextID), "34870c", true},
		"unrecognised rows": {nil, strings.Replace(edited, "id", "key", 1), "346af3", true},
		"a column":          {[]string{"age"}, text(header, rows, withTextID), "bde36c", true},
		"but not rows too":  {[]string{"age"}, edited, "bde36c", false},
	} {
		t.Run(name, func(t *testing.T) {
			k := &keeper{t: t}
			k.handOut(text(header, rows, withTextID), dataset.Options{Label: "Status", Drop: c.dropped})
			if q := k.question(c.file); (q.Code == c.code) != c.isAccepted {
				t.Errorf("got %+v", q)
			}
		})
	}
}

func TestMatchingIDAloneDoesNotIdentifyRescaledRow(t *testing.T) {
	table := func(skipped int, scale float64) string {
		file := "id,a,b,c,Status\n"
		for i := skipped; i < 200; i++ {
			a, b, c := float64(1+i*37%211), float64(1+i*59%223), float64(1+i*71%227)
			file += fmt.Sprintf("%d,%v,%v,%v,class %d\n", 1+i-skipped, a/scale, b/scale, c/scale, i/100)
		}
		return file
	}
	k := &keeper{t: t}
	k.handOut(table(0, 1), byStatus)
	if q := k.question(table(1, 1000)); !regexp.MustCompile(`1\d\d rows that Caucus does not recognise`).MatchString(q.Text) {
		t.Errorf("the question is %q", q.Text)
	}
}

func TestReplacedFeaturesNeedConsentIfIDsWereRenumbered(t *testing.T) {
	for _, prefix := range []string{"", "C"} {
		table := func(feature string, shift int, isRenumbered bool) string {
			file := "id,country," + feature + ",Status\n"
			for position := range 200 {
				i := (position + shift) % 200
				id := map[bool]int{false: i, true: position}[isRenumbered]
				file += fmt.Sprintf("%s%d,NO,%d,class %d\n", prefix, 1+id, len(feature)*(1+i*37%211), i*i%7%2)
			}
			return file
		}
		for _, isRenumbered := range []bool{false, true} {
			t.Run(fmt.Sprintf("prefix %q, renumbered %t", prefix, isRenumbered), func(t *testing.T) {
				k := &keeper{t: t}
				k.handOut(table("age", 0, false), byStatus)
				if q := k.question(table("months", 3, isRenumbered)); (q.Text != "") != isRenumbered {
					t.Errorf("the question is %q", q.Text)
				}
			})
		}
	}
}

func TestSortedTargetIsNoEvidenceForRowMatch(t *testing.T) {
	table := func(feature string, scale, skipped int) string {
		file := "id," + feature + ",Status\n"
		for i := skipped; i < 200; i++ {
			file += fmt.Sprintf("%d,%d,class %d\n", 1+i-skipped, scale*(1+i*37%211), i/100)
		}
		return file
	}
	for _, feature := range []string{"age", "months"} {
		t.Run(feature, func(t *testing.T) {
			k := &keeper{t: t}
			k.handOut(table("age", 1, 0), byStatus)
			if q := k.question(table(feature, 1000, 1)); q.Text == "" {
				t.Error("there is no question")
			}
		})
	}
}
