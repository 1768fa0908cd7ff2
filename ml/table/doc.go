// Package table has cell values and typed columns. Its files are named after two steps:
//
//  1. column: infer each column's format from all of its cells (Column, InferForms, Form);
//  2. value: parse one cell in its column's format (Form.Read, Form.Number, Value).
//
// A Form is saved with a model, so that requests are parsed in the same way as the training rows.
// The package knows nothing of models, and package tablefile reads the files.
package table
