package privacy_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"io/fs"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/tests/simulation"
)

const position = "52.5163 N 13.3777 E"

// photo returns a JPEG file of one shade, with a position in its tags, in a comment and behind its end.
func photo(t testing.TB, shade uint8, width int, orientation byte) []byte {
	plain := image.NewPaletted(image.Rect(0, 0, width, 40), color.Palette{color.Gray{shade}})
	var file bytes.Buffer
	must.NoError(t, jpeg.Encode(&file, plain, nil))
	segment := func(marker byte, content string) []byte {
		return append([]byte{0xff, marker, 0, byte(2 + len(content))}, content...)
	}
	exif := "Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00" + string(orientation) + "\x00\x00" + position
	return slices.Concat(file.Bytes()[:2], segment(0xe1, exif), segment(0xfe, position), file.Bytes()[2:], []byte(position))
}

// linkTo saves a picture, and returns a cell that links to it.
func linkTo(t testing.TB, name string, file []byte) string {
	path := filepath.Join(t.TempDir(), name)
	must.WriteFile(t, path, file)
	link, err := images.Cell(t.Context(), path, true)
	must.NoError(t, err)
	return link
}

// photographer returns a node that has learnt to tell night from day.
func photographer(t *simulation.T, name string) node.Config {
	folder := t.TempDir()
	for i := range 20 {
		path := filepath.Join(folder, []string{"night", "day"}[i/10], fmt.Sprint(i, ".jpg"))
		must.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must.WriteFile(t, path, photo(t, uint8(i*5+i/10*120), 40, 1))
	}
	c := lab(t, name, patients(1, 20))
	table, err := dataset.Open(folder, dataset.Options{})
	must.NoError(t, err)
	c.Model, err = train.New(t.Context(), table, train.Options{Kind: train.Auto})
	must.NoError(t, err)
	c.Table, c.Groups = table, centroids.FromDataset(table, 0, c.Model.Card())
	return c
}

// A photoApp takes uploads, and keeps all bytes of them.
type photoApp struct {
	mu  sync.Mutex
	got []string
}

func (a *photoApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !bytes.Contains(body, []byte(`name="file"`)) {
		http.NotFound(w, r)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.got = append(a.got, fmt.Sprint(r.URL, r.Header, string(body)))
	fmt.Fprint(w, `{"label": "day"}`)
}

// uploads returns those since the last call.
func (a *photoApp) uploads() (got []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	got, a.got = a.got, nil
	return got
}

// startApp starts a member whose model is a photoApp. Its node passes on the files as they came.
func startApp(t *simulation.T, team running) (*photoApp, running, node.Config) {
	app, c := &photoApp{}, lab(t, "cy", patients(1, 20))
	server := t.Local.Serve("127.0.0.1:0", app)
	var err error
	c.Model, err = upstream.Open(t.Context(), server, upstream.Options{Machine: t.Local.Machine, Target: ml.ImageTarget, Labels: []string{"day", "night"}})
	must.NoError(t, err)
	c.Table, c.Groups = nil, nil
	cy := start(t, c, team)
	team.waitUntilMeasured()
	app.uploads() // the made-up one, with which the node has found the field
	return app, cy, c
}

// upload sends a file as curl -F does, without the password.
func (n running) upload(path string, file []byte) string {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("file", "at home.jpg")
	must.NoError(n.t, err)
	part.Write(file)
	form.Close()
	reply, err := n.t.Local.Client().Post(n.URL()+path, form.FormDataContentType(), &body)
	must.NoError(n.t, err)
	defer reply.Body.Close()
	text, _ := io.ReadAll(reply.Body)
	return fmt.Sprint(reply.StatusCode, " ", string(text))
}

func stored(t testing.TB, folder string) (all string) {
	must.NoError(t, fs.WalkDir(os.DirFS(folder), ".", func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(filepath.Join(folder, path))
		all += string(content)
		return nil
	}))
	return all
}

func TestImagesAreSentOnlyToAppsAndWithoutMetadata(t *testing.T) {
	simulation.RunAlone(t, testImagesAreSentOnlyToAppsAndWithoutMetadata)
}

func testImagesAreSentOnlyToAppsAndWithoutMetadata(t *simulation.T) {
	config := photographer(t, "ana")
	ana := start(t, config)
	bo := start(t, photographer(t, "bo"), ana)
	app, _, ofApp := startApp(t, ana)
	ana.waitUntilMeasured()
	if got := app.uploads(); len(got) > 0 {
		t.Errorf("the app was examined with %d pictures that nobody asked about", len(got))
	}

	link := linkTo(t, "at home.jpg", photo(t, 230, 41, 1))
	for _, file := range [][]byte{photo(t, 240, 40, 1), photo(t, 240, 60, 6), photo(t, 240, 2000, 1)} {
		has(t, ana.upload("/consensus?wait=all", file), `200 {"prediction":0,"label":"day"`, `"counted":3`)
	}
	_, err := ana.owner.Evaluate(t.Context(), api.TestTable{CSV: "picture,label\nat home.jpg,day\n", Pictures: []string{link}})
	must.NoError(t, err)
	inline := images.Inline(photo(t, 20, 40, 1))
	_, err = ana.owner.AddLabels(t.Context(), []api.Labelled{{Features: row(link), Label: "day"}, {Features: row(inline), Label: "night"}})
	must.NoError(t, err)
	ana.waitUntilMeasured()

	got := app.uploads()
	if len(got) != 5 || ana.sent("cy")[api.SentPictures] != 5 || ana.sent("bo")[api.SentPictures] != 0 {
		t.Errorf("the app got %d pictures, and not 5. The sheet has %v for it, and %v for bo", len(got), ana.sent("cy"), ana.sent("bo"))
	}
	lacks(t, fmt.Sprint(got), `52\.5163|Exif|at home`)
	has(t, ana.asOwner("GET /privacy"), "cy gets the images themselves")
	lacks(t, ana.asOwner("GET /privacy")+ana.asOwner("GET /compare")+ana.asOwner("GET /card")+ana.asOwner("GET /rounds")+
		ana.asOwner("GET /weights")+ana.stranger("GET /openapi.json")+bo.asOwner("GET /members"), `\(look`)

	// A labelled picture is its look and its path, and only here.
	has(t, stored(t, config.StateRoot), "at home.jpg")
	lacks(t, stored(t, config.StateRoot)+stored(t, ofApp.StateRoot), `base64|52\.5163`)
	lacks(t, stored(t, ofApp.StateRoot)+bo.asOwner("GET /labels"), `at home|"ana":2`)
}

func TestLocalInferenceSendsNoImage(t *testing.T) {
	simulation.RunAlone(t, testLocalInferenceSendsNoImage)
}

func testLocalInferenceSendsNoImage(t *simulation.T) {
	config := photographer(t, "ana")
	ana := start(t, config)
	app, _, _ := startApp(t, ana)
	has(t, ana.upload("/consensus?here=true", photo(t, 240, 40, 1)), `"counted":1`)

	config = photographer(t, "bo")
	config.Here = true
	bo := start(t, config, ana)
	has(t, bo.upload("/consensus", photo(t, 240, 40, 1)), `"counted":1`)
	if got := app.uploads(); len(got) > 0 {
		t.Errorf("%d pictures have left", len(got))
	}
}

func TestImageNodeRejectsGuestLinksAndNonImageInput(t *testing.T) {
	simulation.RunAlone(t, testImageNodeRejectsGuestLinksAndNonImageInput)
}

func testImageNodeRejectsGuestLinksAndNonImageInput(t *simulation.T) {
	ana := start(t, photographer(t, "ana"))
	links, _ := json.Marshal([]string{linkTo(t, "private.jpg", photo(t, 230, 40, 1))})
	has(t, ana.stranger("POST /consensus "+string(links)), "401 ", "needs the password")
	has(t, ana.stranger(`POST /consensus/table {"csv":"picture\na\n","pictures":`+string(links)+"}"), "401 ")
	has(t, ana.asOwner("POST /consensus "+string(links)), `"label":"day"`)
	has(t, ana.stranger("GET /consensus?Age=3&Sex=male"), "400 ", "curl -F")
	has(t, ana.upload("/predict", []byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00")), "400 ", "export it as JPEG")

	// A member with a table gets no picture, also if somebody names it.
	table := start(t, lab(t, "bo", patients(1, 40)), ana)
	eventually(t, "it uses tabular data", func() any { return ana.asOwner("GET /members") })
	members, err := ana.owner.Members(t.Context())
	must.NoError(t, err)
	has(t, ana.upload("/via/"+members.Members[1].ID+"/predict", photo(t, 240, 40, 1)), "bo is not queried")
	eventually(t, "it classifies images, and this node uses tabular data", func() any { return table.asOwner("GET /members") })
}

func TestLabelledImagesStayLocalOrReplyWarns(t *testing.T) {
	simulation.RunAlone(t, testLabelledImagesStayLocalOrReplyWarns)
}

func testLabelledImagesStayLocalOrReplyWarns(t *simulation.T) {
	config := photographer(t, "ana")
	ana := start(t, config)
	app, cy, _ := startApp(t, ana)
	links, _ := json.Marshal([]string{linkTo(t, "private.jpg", photo(t, 230, 40, 1))})
	one, file := ` [{"label": "day", "features": `+string(links)+`}]`, ` {"csv": "picture,label\na,day\n", "pictures": `+string(links)+`}`
	has(t, ana.asOwner("POST /labels?here=true"+one), "400 ", "were not saved", "--here")
	has(t, ana.asOwner("POST /labels/table?here=true"+file), "400 ", "were not saved")

	config = photographer(t, "bo")
	config.Here = true
	bo := start(t, config, cy)
	has(t, bo.asOwner("POST /labels?here=true"+one), "200 ", `"here":true`)
	bo.waitUntilMeasured()
	if got := app.uploads(); len(got) > 0 {
		t.Errorf("%d pictures have left", len(got))
	}

	reply := ana.asOwner("POST /labels" + one)
	has(t, reply, "200 ", "apps get the pixels")
	lacks(t, reply, `"here"`)
}
