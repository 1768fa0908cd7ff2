package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"caucus/node/api"
)

func doctorCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Find out what does not work, and what to do",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.client()
			var findings []api.Finding
			if err == nil {
				findings, err = c.Doctor(cmd.Context())
			}
			if err != nil {
				findings = []api.Finding{{What: err.Error()}}
				if isPython(cmd.Context(), "http://127.0.0.1:5000/") {
					const do = "To let it vote: caucus serve --upstream http://localhost:5000"
					findings = append(findings, api.Finding{OK: true, What: "a Python app runs on port 5000", Do: do})
				}
			}
			if a.json {
				return printJSON(findings)
			}
			question := ""
			for _, f := range findings {
				if f.Question != question {
					question = f.Question
					fmt.Println(clean(question))
				}
				mark := paint(os.Stdout, red, "!!")
				if f.OK {
					mark = paint(os.Stdout, green, "ok")
				}
				fmt.Println(" ", mark, "", clean(f.What))
				if f.Do != "" {
					fmt.Println("     ", clean(f.Do))
				}
			}
			return nil
		},
	}
}

// isPython reports whether a Python program answers there.
func isPython(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return strings.Contains(resp.Header.Get("Server"), "Python")
}
