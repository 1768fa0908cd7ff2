//go:build full || bench

package e2e

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"caucus/internal/must"
)

// parcels writes a table with labels like 007, which any model gets right. Tables of other sizes have other rows.
func parcels(t *testing.T, rows int) string {
	text := "weight,box,depot\n"
	for i := range rows {
		text += fmt.Sprintf("%d.%d1,%d kg,%s\n", 2+20*(i%3)+i%2, 10*rows+i, 5+20*(i%3), []string{"007", "010", "042"}[i%3])
	}
	file := filepath.Join(t.TempDir(), "parcels.csv")
	must.WriteFile(t, file, text)
	return file
}

// loans writes a table with numbers and words, whose answer is not its last column.
func loans(t *testing.T, rows int) string {
	random := rand.New(rand.NewPCG(1, 2))
	text := []byte("Age,Income,Debt,Years,Rate,Children,Status,Job,Home,Town\n")
	for range rows {
		income, debt, years, job := 1000+random.IntN(4000), random.IntN(20_000), random.IntN(30), random.IntN(5)
		status := "good"
		if float64(debt)/float64(income)-float64(years)/10+float64(job%2)+2*random.NormFloat64() > 4 {
			status = "bad"
		}
		text = fmt.Appendf(text, "%d,%d,%d,%d,%.2f,%d,%s,job%d,%s,town%d\n", 20+years+random.IntN(20), income, debt, years,
			2+8*random.Float64(), random.IntN(4), status, job, []string{"rent", "own"}[random.IntN(2)], random.IntN(12))
	}
	file := filepath.Join(t.TempDir(), "loans.csv")
	must.WriteFile(t, file, text)
	return file
}
