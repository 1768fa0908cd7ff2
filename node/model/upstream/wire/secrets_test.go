package wire

import "testing"

func TestAKeyIsFoundInEachSpelling(t *testing.T) {
	key := anySpelling("open+se/samé==")
	for _, quoted := range []string{
		"open+se/samé==", "open%2Bse%2Fsam%C3%A9%3D%3D", "open+se%2Fsamé%3D%3D", "open se/samé==", `open+se\/samé==`,
		"open%252Bse%252Fsam%25C3%25A9%253D%253D",
	} {
		if got := key.ReplaceAllString("key="+quoted+"&a=1", "[key]"); got != "key=[key]&a=1" {
			t.Errorf("%s became %s", quoted, got)
		}
	}
}
