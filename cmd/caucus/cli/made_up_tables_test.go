package cli

import (
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/rogpeppe/go-internal/testscript"
)

// madeUpTables has the header of each table, and a function that returns its row i, from 0.
var madeUpTables = map[string]struct {
	header string
	row    func(i int) string
}{
	"loans":       {loansHeader, func(i int) string { return loan(i+1, 0, "") }},
	"other-loans": {loansHeader, func(i int) string { return loan(i+1, 3000, "7") }},
	"loans-utf-8": {"\ufeff" + loansHeader, func(i int) string { return loan(i+1, 0, "") + "\u00e9" }},
	"loans-1252":  {loansHeader, func(i int) string { return loan(i+1, 0, "") + "\xe9" }},
	"noise": {"a,b,kind", func(i int) string {
		random := rand.New(rand.NewPCG(uint64(i), 1))
		return fmt.Sprintf("%.6f,%.6f,%d", random.Float64(), random.Float64(), random.IntN(2))
	}},
	"lab": {"weight,doctor,diagnosis\n187.65,Quill,porphyria", func(i int) string {
		doctor, diagnosis := "Adams", "well"
		if i%9 == 0 {
			doctor = "Baker"
		}
		if i*7%60 > 30 {
			diagnosis = "ill"
		}
		return fmt.Sprintf("%d.5,%s,%s", 50+i*7%60, doctor, diagnosis)
	}},
}

const loansHeader = "Income,Status,Debt,Phone,Job"

func loan(i, moreIncome int, phonePrefix string) string {
	income, debt, status, job := i*7919%101*10, i*104729%97*10, "good", "cook"
	if debt+i*31%400 > income+200 {
		status = "bad"
	}
	if i%3 == 0 {
		job = "nurse"
	}
	return fmt.Sprintf("%d,%s,%d,%s555-%d,%s", income+moreIncome, status, debt, phonePrefix, i, job)
}

// made-up TABLE ROWS: print one of madeUpTables.
func madeUp(ts *testscript.TestScript, _ bool, args []string) {
	table, ok := madeUpTables[args[0]]
	if !ok {
		ts.Fatalf("there is no table %q", args[0])
	}
	rows, err := strconv.Atoi(args[1])
	ts.Check(err)
	fmt.Fprintln(ts.Stdout(), table.header)
	for i := range rows {
		fmt.Fprintln(ts.Stdout(), table.row(i))
	}
}
