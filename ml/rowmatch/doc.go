// Package rowmatch decides whether two rows, or two tables, are the same. It does no I/O.
//
// A key is a hash that stands for a row or a table. There are several kinds, because each caller must ignore other
// differences. "Needed by" names the calling package and its purpose. Never change how a stored or sent key is computed, or
// stored files stop matching. Keys built on table.Hash (*) also ignore ASCII case.
//
//	Key                  Ignores                          Needed by                          Stored or sent
//	FileHashes*          column order, trailing zeros     dataset.Keys                       through ShuffleKeys
//	ValueHash*           number format, column names      dataset.Keys, for images           through ShuffleKeys
//	ShuffleKeys          row order                        folds, heldout, hidden rows' draw  sent as row positions
//	Fingerprint          what the model does not see      train: is this a training row?     stored in model files
//	Encoded.Hash*        what the model does not see      heldout: the vote for a row        no
//	CellHash*, RowKeys   number format, column names      split: records, row ids            stored
//	PrintedHash*         number format, column names      split: order, image ids            stored
//	FeatureKey           column order, the label          labels: is this a correction?      stored
//	ShortHash            nothing                          labels: sampling, transfers        sent
//	SecretID             the label, later drops           labels: rows with dropped columns  stored
//	InputHash            number format, last digits       lent answers, sealed votes         sent, hashed again
//	IDHash, IDKey        all cells but the id             --id: lent answers, held-out votes sent, hashed again
//	Sketch               row order, scale, a few edits    --id: same training rows?          sent
//	Association          which of the rows are asked      --id: same lent rows?              sent
//	TableDigest          row order                        heldout: same table?               sent, hashed again
//	OrderDigest          all features                     heldout: same target column?       sent, hashed again
//	ColumnDigest         other columns, column order      heldout: same features?            sent
//
// Rows with equal cells need not be the same record: in a table with few distinct values, rows are equal by coincidence.
// The matching rules below take that into account. Their results are not keys, and are neither stored nor sent.
//
//	Rule                 Ignores                          Needed by
//	Duplicates           unused columns                   dataset: keep duplicates in one fold
//	RepeatByChance       row order                        split: hide duplicates together
//	Index.Search, Find   missing columns, fewer digits    heldout: find asked rows in the training table
//	Index.FindRounded    also the way of rounding         split: withhold the rows of a test file
//	Matching             sorting, renumbering, edits      split: follow rows from one version of a file to the next
//	Unaccounted          ids that other cells contradict  split: ask before unrecognised rows leave
//	FindSubset           names, transformed columns       split: find hidden rows in a notebook's X
//	JoinByID             edits, if there is an id column  split: undo edits in a test file
package rowmatch
