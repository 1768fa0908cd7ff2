//go:build bench

package bench

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// TestPictures learns from 2,000 photos, in turn with Pillow and scikit-learn, and then looks at the memory for large
// ones. CAUCUS_PHOTOS can name a real folder of .jpg files.
func TestPictures(t *testing.T) {
	python, folder := makePhotos(t)
	program, photos := build(t), cmp.Or(os.Getenv("CAUCUS_PHOTOS"), filepath.Join(folder, "photos"))
	var ratios []float64
	for range 3 {
		theirs, theirCPU, _ := timed(t, python, "pictures.py", "learn", photos)
		ours, ourCPU, mib := timed(t, program, "train", photos)
		fmt.Printf("%-58s %.1f s (CPU %.1f s, %d MiB); Pillow and scikit-learn %.1f s (CPU %.1f s)\n", "training on photos", ours, ourCPU, mib, theirs, theirCPU)
		ratios = append(ratios, theirs/ours)
	}
	judge("photos, against Pillow and scikit-learn", ratios, 1/1.5)

	_, _, few := timed(t, program, "train", copies(t, filepath.Join(folder, "12.jpg"), 20))
	_, _, many := timed(t, program, "train", copies(t, filepath.Join(folder, "12.jpg"), 100))
	fmt.Printf("%-58s %d MiB\n", "memory to train on 20 photos of 12 million pixels", few)
	if !goal.AtMost("the same for 100", float64(many), "MiB", 1.5*float64(few)) {
		t.Errorf("the memory grows with the files, from %d to %d MiB", few, many)
	}

	url, node := serve(t, program, []string{"serve", photos, "--listen", "127.0.0.1:0", "--nearby=false"})
	var phones sync.WaitGroup
	for range 30 {
		phones.Go(func() {
			if reported, err := exec.Command("curl", "-sS", "--fail", "-F", "file=@"+filepath.Join(folder, "48.jpg"), url+"/consensus").CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, reported)
			}
		})
	}
	phones.Wait()
	mib := memory(node, "VmHWM:")
	if !goal.AtMost("memory for 30 photos of 48 million pixels at once", float64(mib), "MiB", 949) {
		t.Errorf("%d MiB are a gigabyte", mib)
	}
}

// makePhotos returns a Python with Pillow, and a folder with the made-up photos of pictures.py.
func makePhotos(t *testing.T) (python, folder string) {
	python, folder = findPython("sklearn", "PIL"), t.TempDir()
	if python == "" {
		t.Fatal("the baseline needs scikit-learn and Pillow: apt-get install python3-sklearn python3-pil")
	}
	output(t, python, "pictures.py", "make", folder)
	return python, folder
}

// timed runs a program, and returns its seconds on the clock and in all cores, and its memory at the peak.
func timed(t *testing.T, program string, args ...string) (seconds, cpu float64, mib int) {
	cmd, start := exec.Command(program, args...), time.Now()
	if reported, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, reported)
	}
	return time.Since(start).Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), int(peak(cmd) / (1 << 20))
}

// copies returns a folder with two labels that has one photo n times.
func copies(t *testing.T, photo string, n int) string {
	folder := t.TempDir()
	for i := range n {
		label := filepath.Join(folder, fmt.Sprint(i%2))
		must.NoError(t, cmp.Or(os.MkdirAll(label, 0o700), os.Link(photo, filepath.Join(label, fmt.Sprint(i, ".jpg")))))
	}
	return folder
}
