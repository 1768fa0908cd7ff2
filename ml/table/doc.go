// Package table turns a file, as people saved it, into columns of numbers and words. It does so in
// three steps, which can be read one by one:
//
//  1. layout: where the table is in its file, and what its cells are (Open, Reader);
//  2. column: what a column holds, decided over all of its cells (Look, Read, Form);
//  3. value: one cell, read as its column was (Form.Read, Form.Number, Value).
//
// A Form is small and can be saved. So a question is read as the rows to learn from were. The
// package similarity nothing of models.
package table
