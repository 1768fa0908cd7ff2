package shell

import "testing"

func TestCommandsForEachShell(t *testing.T) {
	for _, c := range []struct {
		shell      shell
		path, want string
	}{
		{unixShell, "./caucus", "./caucus"},
		{unixShell, "/my tools/caucus", `"/my tools/caucus"`},
		{gitBash, `C:\bin\caucus.exe`, `'C:\bin\caucus.exe'`},
		{cmdExe, `C:\bin\caucus.exe`, `C:\bin\caucus.exe`},
		{cmdExe, `C:\my tools\caucus.exe`, `"C:\my tools\caucus.exe"`},
		{powerShell, `C:\bin\caucus.exe`, `C:\bin\caucus.exe`},
		{powerShell, `C:\Ana's $tools\caucus.exe`, `& 'C:\Ana''s $tools\caucus.exe'`},
	} {
		if got := c.shell.call(c.path); got != c.want {
			t.Errorf("shell %d: got %s, want %s", c.shell, got, c.want)
		}
	}
}
