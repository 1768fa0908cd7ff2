// Package tablefile reads CSV, Excel, Parquet, JSON Lines and ARFF files. [Open] finds the table in its file, and splits it
// into cells. [Read] collects those in the typed columns of package table.
//
// No method of [Reader] may have a Parquet or Excel type in its signature, not even an unexported one. Each package that
// uses a Reader would then compile their generic code again.
package tablefile
