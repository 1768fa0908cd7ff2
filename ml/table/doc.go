// Package table parses CSV, Excel, Parquet, JSON Lines and ARFF files into columns of numbers and texts.
// It works in three steps, after which its files are named:
//
//  1. layout: find the table in its file, and split it into cells (Open, Reader);
//  2. column: infer each column's format from all of its cells (ScanForms, Read, Form);
//  3. value: parse one cell in its column's format (Form.Read, Form.Number, Value).
//
// A Form is saved with a model, so that requests are parsed in the same way as the training rows.
// The package knows nothing of models.
package table
