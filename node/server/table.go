package server

import (
	"github.com/gin-gonic/gin"

	"caucus/node/api"
)

// decodeTable reads the body of POST /consensus/table, as JSON or in the columnar format.
func decodeTable(c *gin.Context) (table api.Table, notes []string, err error) {
	if !isColumnar(c) {
		notes, err = DecodeRequest(c, &table)
		return table, notes, err
	}
	var meta api.TableMeta
	rows, err := decodeColumnar(c, &meta)
	if err != nil {
		return table, nil, err
	}
	table = meta.Table
	table.Header = meta.Names
	table.Raw = rows
	return table, nil, nil
}
