package team

import (
	"context"
	"slices"
	"time"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/node/api"
	"caucus/node/input"
)

// otherInput returns a message if one model takes images and the other a table, or "".
func otherInput(own, other *Profile) string {
	switch {
	case own.IsImageModel() == other.IsImageModel():
		return ""
	case other.IsImageModel():
		return "it classifies images, and this node uses tabular data"
	}
	return "it uses tabular data, and this node classifies images"
}

// NeedsPixels reports whether some voter needs the image file itself, and not only its embedding.
func (v *View) NeedsPixels() bool {
	return slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.Profile != nil && m.TakesFile() })
}

// imageTimeout returns the timeout for a number of images. It allows for a large neural network on a laptop.
func imageTimeout(pictures int) time.Duration {
	return 10*time.Second + time.Duration(pictures)*time.Second
}

// predictFiles sends images to a model in small batches. It sends each image's content, never its local path.
func (m *Member) predictFiles(ctx context.Context, asked []ml.Row, minTimeout time.Duration) ([]ml.Prediction, error) {
	const messageBytes = 1 << 20 // a message may exceed this by one image
	ctx = WithContentKind(ctx, api.SentPictures)
	predictions := abstain(len(asked), "it needs the image file, which is not available here")
	for next := 0; next < len(asked); {
		var files []ml.Row
		var indexes []int
		for size := 0; next < len(asked) && size < messageBytes && len(files) < input.MaxImages; next++ {
			if cell, _ := images.Pixels(ctx, asked[next].At(0).String()); cell != "" { // abstain if the file is gone
				files, indexes, size = append(files, ml.Row{ml.Text(cell)}), append(indexes, next), size+len(cell)
			}
		}
		if files == nil {
			break
		}
		limited, cancel := m.WithTimeout(ctx, max(minTimeout, imageTimeout(len(files))))
		answers, err := m.queue.Predict(limited, m.Model, files)
		cancel()
		if err != nil {
			return nil, err
		}
		for i, answer := range answers {
			predictions[indexes[i]] = answer
		}
	}
	return predictions, ctx.Err()
}
