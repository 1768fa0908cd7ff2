// Package tablefile reads CSV, Excel, Parquet, JSON Lines and ARFF files. [Open] finds the table in its file, and splits it
// into cells. [Read] collects those in the typed columns of package table.
//
// The readers of Parquet and Excel register themselves, like image formats, when their packages parquetfile and xlsxfile
// are imported. Package node does that for the binary. Their libraries are large: every package and test that depends on
// them takes longer to compile and link.
package tablefile
