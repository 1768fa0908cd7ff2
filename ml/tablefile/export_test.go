package tablefile

// ReadAtMost is Read with lower limits, so that a test needs no file of hundreds of megabytes.
func ReadAtMost(r *Reader, cells, bytes int) (*Table, error) { return read(r, capacity{cells, bytes}) }
