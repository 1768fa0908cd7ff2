package node

// The table formats that need a large library are registered here, so that the packages below do not link it.
import (
	_ "caucus/ml/tablefile/parquetfile"
	_ "caucus/ml/tablefile/xlsxfile"
)
