package ml_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

var scripts = map[string]struct {
	letters    string
	wordLength int
	nameLength int
}{
	"Chinese":  {"的一是不了人我在有他这中大来上国个到说们为子和你地出道也时年得就那要下以生会自着去之过家学对可她里后", 2, 3},
	"Japanese": {"あいうえおかきくけこさしすせそたちつてとなにぬねのアイウエオカキクケコー山田川本木村", 3, 5},
	"Thai":     {"กขคงจฉชซญดตถทธนบปผพฟภมยรลวศสหอะาิีุูเแโไ่้", 5, 16},
}

func randomText(r *rand.Rand, letters string, length int) (text string) {
	runes := []rune(letters)
	for range length {
		text += string(runes[r.IntN(len(runes))])
	}
	return text
}

func TestTextWithoutSpacesIsLearnt(t *testing.T) {
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(3, 4))
			topics := []string{randomText(r, script.letters, script.wordLength), randomText(r, script.letters, script.wordLength)}
			sentence := func(topic int) string {
				return randomText(r, script.letters, 4*script.wordLength) + topics[topic] + randomText(r, script.letters, 4*script.wordLength)
			}
			table := read(t, madeUp("review,stars,topic", 200, func(i int, r *rand.Rand) string {
				return fmt.Sprintf("%s,%d,topic%d", sentence(i%2), r.IntN(5), i%2)
			}), dataset.Options{})
			m := reloaded(t, fitted(t, table, train.Auto))
			if accuracy := m.Card().Accuracy; accuracy < 0.9 {
				t.Errorf("accuracy %.2f", accuracy)
			}
			for topic := range topics {
				if got := ask(t, m, ml.Row{ml.Text(sentence(topic)), ml.Number(2)})[0].Label; got != topic {
					t.Errorf("topic %d is predicted as %d", topic, got)
				}
			}
		})
	}
}

func TestNamesWithoutSpacesAreNoFeatures(t *testing.T) {
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			table := read(t, madeUp("who,age,ill", 200, func(i int, r *rand.Rand) string {
				return fmt.Sprintf("%s,%d,%t", randomText(r, script.letters, script.nameLength), r.IntN(50), i%2 == 0)
			}), dataset.Options{})
			if features := ml.Names(table.Columns); !slices.Equal(features, []string{"age"}) {
				t.Errorf("the features are %q", features)
			}
		})
	}
}

func TestListsWithWideMarksAreLearnt(t *testing.T) {
	genres := strings.Fields("动作 喜剧 爱情 科幻 悬疑 动画 战争 历史 音乐 家庭 犯罪 奇幻")
	for _, mark := range []string{"、", "，", "；"} {
		table := read(t, madeUp("genres,liked", 200, func(_ int, r *rand.Rand) string {
			chosen := r.Perm(len(genres))[:3]
			cell := strings.Join([]string{genres[chosen[0]], genres[chosen[1]], genres[chosen[2]]}, mark)
			return fmt.Sprintf("%s,%t", cell, slices.Min(chosen) < 2)
		}), dataset.Options{})
		if accuracy := fitted(t, table, "linear").Card().Accuracy; accuracy < 0.95 {
			t.Errorf("%s: accuracy %.2f", mark, accuracy)
		}
	}
}

func TestAColumnKeepsItsSplitting(t *testing.T) {
	for bigrams, want := range map[bool][]string{
		false: {"iphone很好用", "ok"}, // as in the models of earlier releases
		true:  {"iphone", "很", "好", "很好", "用", "好用", "ok"},
	} {
		encoder := ml.NewEncoder([]ml.Column{{Name: "review", Text: true, Bigrams: bigrams}})
		if _, words, _ := encoder.Encode(ml.Row{ml.Text("iPhone很好用，OK")}); !slices.Equal(words, want) {
			t.Errorf("got %q, want %q", words, want)
		}
	}
}
