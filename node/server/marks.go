package server

import (
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/addon/evaluate/report"
)

// marks lists the boards of all tests that this node has kept.
func (s *Server) marks(c *gin.Context) (any, error) {
	s.Await(c, 5*foldsTimeoutInClass, s.Contest.IsReady)
	return s.Contest.Marks(), nil
}

// marksFile replies with the file of "caucus marks NUMBER --save".
func (s *Server) marksFile(c *gin.Context) (any, error) {
	name, all := c.Param("name"), s.Contest.Marks()
	ending := path.Ext(name)
	kind := map[string]string{".csv": "text/csv", ".html": "text/html"}[ending]
	number, err := strconv.Atoi(strings.TrimSuffix(name, ending))
	if err != nil || kind == "" || number < 1 || number > len(all) {
		return nil, problem(http.StatusNotFound, fmt.Sprintf("there are no marks %.40q. GET /marks lists the tests: ask for one by its number, such as /marks/1.csv", name))
	}
	file, err := report.BoardFile(all[number-1].Board, ending, s.Version, time.Now())
	if err != nil {
		return nil, err
	}
	c.Header("Content-Disposition", fmt.Sprintf("attachment; filename=marks-%d%s", number, ending))
	c.Data(http.StatusOK, kind+"; charset=utf-8", file)
	return nil, nil
}
